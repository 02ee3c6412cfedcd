// The text of a file as UTF-8. Its encoding is never inferred from its letters: the old code pages
// read the same bytes as different, equally plausible text.
#pragma once

#include <string>
#include <string_view>

namespace steno::tabular {

// Returns the encoding that a byte order mark names, or an empty string if there is no mark.
std::string_view EncodingOfMark(std::string_view bytes);

// Returns the first line that is not UTF-8 text, as an error, or an empty string.
std::string CheckUtf8(std::string_view bytes);

// Appends `bytes` as UTF-8 to *out. The error, or empty.
std::string DecodeText(std::string_view bytes, const std::string& encoding, std::string* out);

}  // namespace steno::tabular
