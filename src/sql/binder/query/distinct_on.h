// The sort order that SELECT DISTINCT ON needs. Pure.
#pragma once

#include <span>
#include <vector>

#include "sql/plan/logical.h"

namespace steno::sql {

struct DistinctKey {
  ColumnId column = -1;
  int position = 0;  // in the statement's text
};

// Appends the keys of DISTINCT ON that `order` lacks. Returns 42P10 if another key precedes one.
SqlStatus OrderForDistinctOn(std::span<const DistinctKey> on, std::vector<LogicalSortKey>* order);

}  // namespace steno::sql
