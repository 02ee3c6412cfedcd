// Finds the candidate rows of a ScanNode::search.
//
// The scan rechecks each row, so reading may stop as soon as the finished tokens bound the result.
// A small first page of every token shows which ones are rare, and which rule out most of the rows
// found so far. An AND then reads those, one at a time. If that goes on for long, the sample has
// misled, and all tokens are read side by side.
#pragma once

#include <optional>
#include <vector>

#include "sql/exec/exec.h"

namespace steno::sql {

// Returns the primary keys as points, in the scan's order; none if a full scan is cheaper.
Task<SqlResult<std::optional<std::vector<kv::Span>>>> FindCandidates(const ScanNode* scan,
                                                                     ExecContext* context);

}  // namespace steno::sql
