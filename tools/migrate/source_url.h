// Adapts a connection string that was written for a newer libpq. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace steno::migrate {

// Removes a keyword from a URL or a key=value string, and returns its last value.
std::optional<std::string> TakeConnectionOption(std::string_view keyword, std::string* connection);

}  // namespace steno::migrate
