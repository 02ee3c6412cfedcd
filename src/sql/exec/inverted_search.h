// Finds the candidate rows of a ScanNode::search.
//
// The entries of all tokens are read side by side, in growing pages. As the scan rechecks each row,
// reading may stop as soon as the finished tokens bound the result: a rare token decides an AND
// without the frequent ones being read to their end.
#pragma once

#include <optional>
#include <vector>

#include "sql/exec/exec.h"

namespace steno::sql {

// Returns the primary keys as points, in the scan's order; none if a full scan is cheaper.
Task<SqlResult<std::optional<std::vector<kv::Span>>>> FindCandidates(const ScanNode* scan,
                                                                     ExecContext* context);

}  // namespace steno::sql
