// A scan below ORDER BY distance LIMIT k, through an index of vectors (ScanNode::nearest).
//
// It searches for k rows (nearest_searcher.h). If a join or a filter drops some of them on their
// way to the sort, it searches for more, until the sort has enough (distance_cutoff.h). Whenever
// the index cannot give the rows, or would cost more than it saves, the ordinary scan gives all
// that are left. So the index changes which rows come, but never how many, unless the filter bounds
// the distance itself.
#pragma once

#include "sql/exec/exec.h"

namespace steno::sql {

CursorPtr MakeNearestScan(const ScanNode& node, ExecContext* context);

}  // namespace steno::sql
