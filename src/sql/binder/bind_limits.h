// Limits on the size and nesting of a statement. Internal to the module.
#pragma once

#include <cstddef>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/types/errors.h"

namespace steno::sql {

// What lists of any length make a tree of: the members of FROM, the subqueries of a select list.
inline constexpr int kJoinsMax = 1000;
inline constexpr size_t kJoinedColumnsMax = 4'000'000;
// The height of a plan. Queries in queries and chains of UNION alone, which the height of the
// syntax tree bounds, come to less.
inline constexpr int kPlanHeightMax = 5000;

// How much of each limit the statement has used.
struct BindLimits {
  // Counts a join of `columns` columns that makes the plan `height` high, of which `joins` came
  // from one list. 54001 if the plan becomes too high, or its layouts together too long.
  SqlStatus AddJoin(size_t columns, int joins, int height) {
    joined_columns += columns;
    if (joins <= kJoinsMax && height <= kPlanHeightMax && joined_columns <= kJoinedColumnsMax)
      return {};
    return errors::StatementTooComplex();
  }

  size_t copied_nodes = 0;    // of expressions that the plan repeats: see CheckCopies
  size_t joined_columns = 0;  // each is counted at every join that it passes
  int views = 0;              // the depth of nested views
  // The tables whose policies are being bound. Meeting one again is an infinite recursion.
  std::vector<DescriptorId> secured_tables;
};

}  // namespace steno::sql
