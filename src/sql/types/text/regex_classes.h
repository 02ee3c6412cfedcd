// Character classes of regular expressions for all of Unicode. RE2's own know only ASCII.
#pragma once

#include <optional>
#include <string_view>

namespace steno::sql::regex {

// Returns the members of the class ("alpha", "word", ..), or of its complement, as they stand
// between brackets. Returns nullopt for a class that has only ASCII members, or does not exist.
// Thread-safe.
std::optional<std::string_view> UnicodeClass(std::string_view name, bool complement);

}  // namespace steno::sql::regex
