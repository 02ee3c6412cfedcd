// ValueParts: which part of a table's rows has the values that conditions name. Internal to this
// directory.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "sql/optimizer/index_selection.h"

namespace steno::sql {

// What statistics tell of the values that conditions name.
class ValueParts {
 public:
  explicit ValueParts(const IndexRequest& request) : request_(request) {}

  // The part of the table's rows that have this value.
  std::optional<double> At(uint32_t column_id, const Expr& value) const {
    const TableStats::Column* const column = Find(column_id);
    if (column == nullptr || column->frequent.empty()) return std::nullopt;
    const std::optional<std::string> key = KeyOf(column_id, value);
    return key.has_value() ? std::optional(column->PartAt(*key)) : std::nullopt;
  }

  // The part between two bounds, of which one may be missing.
  std::optional<double> Between(uint32_t column_id, const Expr* low, const Expr* high) const {
    const TableStats::Column* const column = Find(column_id);
    if (column == nullptr || column->bounds.empty()) return std::nullopt;
    double from = 0;
    double to = 1 - column->null_part;
    for (const Expr* bound : {low, high}) {
      if (bound == nullptr) continue;
      const std::optional<std::string> key = KeyOf(column_id, *bound);
      const std::optional<double> below = key.has_value() ? column->PartBelow(*key) : std::nullopt;
      if (!below.has_value()) return std::nullopt;
      (bound == low ? from : to) = *below;
    }
    return std::max(to - from, 0.0);
  }

 private:
  const TableStats::Column* Find(uint32_t column_id) const {
    const bool known = request_.stats != nullptr && request_.values != nullptr;
    return known ? request_.stats->FindColumn(column_id) : nullptr;
  }
  std::optional<std::string> KeyOf(uint32_t column_id, const Expr& value) const {
    const int ordinal = request_.table->OrdinalOf(column_id);
    return request_.values->KeyOf(value, request_.table->KeyTypeAt(ordinal));
  }

  const IndexRequest& request_;
};

}  // namespace steno::sql
