// SQL shows and sets TableDescriptor::enforces_foreign_keys as an option of the table.
#pragma once

#include <string>
#include <utility>

namespace steno::sql {

inline std::pair<std::string, std::string> ForeignKeysOffOption() {
  return {"foreign_key_triggers", "disabled"};
}

}  // namespace steno::sql
