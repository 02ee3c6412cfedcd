// Lists of names in settings and options, such as search_path. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace steno::sql {

// Splits at commas. A name without double quotes is folded to lower case, but need not be an SQL
// identifier. Returns nullopt if the text is no list.
std::optional<std::vector<std::string>> SplitNames(std::string_view text);

}  // namespace steno::sql
