// ALTER TABLE .. DISABLE TRIGGER ALL: changes of the table's rows neither check foreign keys nor
// cascade. The state is one of the table's options, which nodes of release 0.2 can read and keep.
#pragma once

#include <algorithm>
#include <string>
#include <utility>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

inline std::pair<std::string, std::string> ForeignKeysOffOption() {
  return {"foreign_key_triggers", "disabled"};
}

inline bool EnforcesForeignKeys(const TableDescriptor& table) {
  return table.options.empty() || std::ranges::count(table.options, ForeignKeysOffOption()) == 0;
}

inline void SetEnforcesForeignKeys(TableDescriptor* table, bool enforces) {
  std::erase(table->options, ForeignKeysOffOption());
  if (!enforces) table->options.push_back(ForeignKeysOffOption());
}

}  // namespace steno::sql
