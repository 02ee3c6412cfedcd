// The function of the extension unaccent. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "sql/types/sql_error.h"

namespace steno::sql {

// Removes diacritics, and spells Latin ligatures and typographic signs in ASCII.
SqlResult<std::string> Unaccent(std::string_view text);

}  // namespace steno::sql
