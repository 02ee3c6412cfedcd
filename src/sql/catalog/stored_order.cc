#include "sql/catalog/stored_order.h"

#include <algorithm>
#include <cstddef>

namespace steno::sql {

NamedValues StoredOrder::Extract(bool (*is_field)(const NamedValues::value_type&),
                                 NamedValues* list) {
  NamedValues fields;
  for (auto& entry : std::exchange(*list, {})) {
    const bool extracts = is_field(entry);
    if (extracts) positions_.emplace_back(entry.first, fields.size() + list->size());
    (extracts ? fields : *list).push_back(std::move(entry));
  }
  return fields;
}

NamedValues StoredOrder::Merge(NamedValues fields, NamedValues list) const {
  for (const auto& [name, position] : positions_) {
    const auto field = std::ranges::find(fields, name, &NamedValues::value_type::first);
    if (field == fields.end()) continue;
    const auto offset = static_cast<std::ptrdiff_t>(std::min(position, list.size()));
    list.insert(list.begin() + offset, std::move(*field));
    fields.erase(field);
  }
  list.insert(list.end(), fields.begin(), fields.end());
  return list;
}

}  // namespace steno::sql
