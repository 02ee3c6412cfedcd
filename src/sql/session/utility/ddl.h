#pragma once

#include "sql/schema/index/online_index.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

struct CrowdedCells;  // exec/vector_indexes.h

// The higher of the versions of PostgreSQL that the session and the cluster report.
int64_t HighestReportedVersion(SessionState* state);

// Continues an index build whose session has ended, in a session of the node itself.
Task<SqlStatus> ContinueIndexBuild(IndexBuild build, SessionState* state);
// Splits cells of an index of vectors, likewise.
Task<SqlStatus> TendCrowdedCells(CrowdedCells cells, SessionState* state);

}  // namespace steno::sql
