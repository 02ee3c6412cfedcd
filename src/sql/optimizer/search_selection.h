// Which conditions of a scan its table's inverted indexes can narrow down. Pure.
#pragma once

#include <optional>

#include "sql/optimizer/index_selection.h"

namespace steno::sql {

struct SearchChoice {
  IndexSearch search;
  ExprList conditions;  // that it stands for
  IndexChoice scan;     // of the primary index, with the estimates of the search
};

// Returns none if there is no such condition, or `best` is cheaper.
std::optional<SearchChoice> ChooseSearch(const IndexRequest& request, const IndexChoice& best);

}  // namespace steno::sql
