// Steno accepts all settings of PostgreSQL, but acts only on some.
#pragma once

#include <optional>
#include <string_view>

#include "sql/types/sql_error.h"

namespace steno::sql {

// Returns the warning for a value that changes nothing in Steno. Returns nullopt if the setting has
// an effect or is the application's own, or if the value describes what Steno does anyway.
std::optional<SqlError> WarningIfIgnored(std::string_view name, std::string_view value);

// 0A000 for a value that Steno would ignore, and with which PostgreSQL returns other results.
// Values that earlier releases have stored for roles, databases and functions are not checked.
SqlStatus CheckIgnorable(std::string_view name, std::string_view value);

}  // namespace steno::sql
