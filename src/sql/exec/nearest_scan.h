// A scan below ORDER BY distance LIMIT k, through an index of vectors (ScanNode::nearest).
//
// It probes the nearest cells, fetches the rows whose codes allow them a place among the first k,
// and filters and measures those exactly. A filter that refuses rows makes it probe more cells.
// Whenever the index cannot give k rows, or would cost more than it saves, the ordinary scan runs
// instead. So the index changes which rows come, but never how many, unless the filter bounds the
// distance itself.
#pragma once

#include "sql/exec/exec.h"

namespace steno::sql {

CursorPtr MakeNearestScan(const ScanNode& node, ExecContext* context);

}  // namespace steno::sql
