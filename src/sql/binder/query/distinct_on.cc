#include "sql/binder/query/distinct_on.h"

#include <algorithm>
#include <set>

#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// Returns the position of the first key of `missing` in `rest`, or else in DISTINCT ON.
int PositionOfLate(std::span<const DistinctKey> on, const std::set<ColumnId>& missing,
                   std::span<const LogicalSortKey> rest) {
  const auto is_missing = [&](ColumnId id) { return missing.contains(id); };
  const auto late = std::ranges::find_if(rest, is_missing, &LogicalSortKey::column);
  if (late != rest.end())
    return std::ranges::find(on, late->column, &DistinctKey::column)->position;
  return std::ranges::find_if(on, is_missing, &DistinctKey::column)->position;
}

}  // namespace

SqlStatus OrderForDistinctOn(std::span<const DistinctKey> on, std::vector<LogicalSortKey>* order) {
  std::set<ColumnId> missing;
  for (const DistinctKey& key : on) missing.insert(key.column);
  for (size_t i = 0; i < order->size() && !missing.empty(); ++i) {
    const ColumnId column = (*order)[i].column;
    if (std::ranges::count(on, column, &DistinctKey::column) == 0) {
      return errors::Make(sqlstate::kInvalidColumnReference,
                          "SELECT DISTINCT ON expressions must match initial ORDER BY expressions")
          .At(PositionOfLate(on, missing, std::span(*order).subspan(i)));
    }
    missing.erase(column);
  }
  for (const ColumnId id : missing) order->push_back({id, false, false});
  return {};
}

}  // namespace steno::sql
