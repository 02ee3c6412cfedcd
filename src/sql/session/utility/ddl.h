#pragma once

#include "sql/schema/online_index.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

// Continues an index build whose session has ended, in a session of the node itself.
Task<SqlStatus> ContinueIndexBuild(IndexBuild build, SessionState* state);

}  // namespace steno::sql
