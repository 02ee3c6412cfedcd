// The syntax that pg_hba.conf and pg_ident.conf share: lines of fields, each a list of words. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace steno::auth {

inline constexpr size_t kConfigBytesMax = 1 << 20;

struct ConfigWord {
  std::string text;     // valid UTF-8, not empty, without control characters
  bool quoted = false;  // it begins with a quote, so it is no keyword

  bool Is(std::string_view keyword) const { return !quoted && text == keyword; }
};
using ConfigField = std::vector<ConfigWord>;  // not empty

struct ConfigLine {
  int number = 0;                        // the first, if backslashes join several
  std::vector<ConfigField> fields = {};  // not empty, unless there is an error
  std::string error = {};
};

struct ConfigError {
  int line = 0;  // 0: the whole file
  std::string message;
};

// Leaves out empty lines and comments. Accepts CRLF and a byte order mark.
std::vector<ConfigLine> SplitConfig(std::string_view text);

// Returns whether the text is valid UTF-8 without control characters.
bool IsPlainText(std::string_view text);

}  // namespace steno::auth
