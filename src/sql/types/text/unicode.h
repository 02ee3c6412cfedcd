// Properties of Unicode characters. Pure.
#pragma once

#include <string>
#include <string_view>

namespace steno::sql {

// Unicode's full case folding: "Straße" becomes "strasse".
std::string FoldCaseFully(std::string_view text);
bool IsAssignedInUnicode(std::string_view text);
// "15.0": the version that normalization and the functions above follow.
std::string UnicodeVersion();
// The version that collations follow. Defined in collation.cc, which has ICU.
std::string UnicodeVersionOfCollations();

}  // namespace steno::sql
