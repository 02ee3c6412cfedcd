// What the caller says about a regular expression, and why one is refused. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "regex/char_set.h"

namespace steno::regex {

struct Options {
  // Applies one of PostgreSQL's option letters. Returns false for an unknown or unsupported one.
  bool Set(char letter);

  Alphabet alphabet = Alphabet::kUnicode;
  bool ignore_case = false;
  bool only_ascii_has_case = false;
  bool newline_stops_dot = false;  // and negated brackets
  bool line_anchors = false;
  bool literal = false;
  bool expanded = false;
};

struct Error {
  enum class Kind : uint8_t {
    kInvalid,
    kUnsupported,
    // \b or \B outside of brackets. PostgreSQL reads a backspace and a backslash, and Perl a test
    // for a word boundary. Either meaning would silently give some users wrong results.
    kWordEscape,
  };
  Kind kind = Kind::kInvalid;
  std::string_view message;  // static; for kInvalid in PostgreSQL's words
  size_t offset = 0;         // how many bytes of the pattern had been read
};

inline constexpr Error kTooComplex = {.message = "regular expression is too complex"};
// For the option letters b and e.
inline constexpr Error kOtherSyntax = {.kind = Error::Kind::kUnsupported,
                                       .message = "the options \"b\" and \"e\" are not supported"};

}  // namespace steno::regex
