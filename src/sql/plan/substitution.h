// The size limit for expressions in which columns are replaced by what they are computed from.
#pragma once

#include <cstddef>

#include "sql/expr/expr.h"

namespace steno::sql {

// In a chain of queries that each use a column twice, an expression doubles with every query.
inline constexpr size_t kSubstitutedNodesMax = 1000;

inline bool ExceedsSubstitutionLimit(const Expr& e) {
  return CountNodes(e, kSubstitutedNodesMax) > kSubstitutedNodesMax;
}

}  // namespace steno::sql
