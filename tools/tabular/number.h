// Numbers as people and spreadsheets write them: 1234.5, 1,234.50, 1.234,50, 1 234,5, (12.00).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace steno::tabular {

struct Number {
  std::string text;    // as SQL reads it
  bool whole = false;  // without a fraction, or one of zeros alone
  bool plain = false;  // digits and a sign alone
};

// `decimal` is '.' or ','; the other one may group digits by three. Numbers with zeros in front are
// codes, and so are those with a plus.
std::optional<Number> ReadNumber(std::string_view text, char decimal);

// Digits that would lose something as a number: 007, +4930123.
bool IsCode(std::string_view text);

// The shapes of identifiers that can also be read as a number or a date.
enum class CodeShape {
  kNone,
  kAddress,   // 192.168.100.101
  kVersion,   // 1.2.10
  kExponent,  // 12E3
  kLetter,    // 12A
};
CodeShape ShapeOf(std::string_view text);

// A number with the unit that stands before or behind it: "$12.50", "12 kg".
struct Measure {
  std::string number;
  std::string_view unit;
};
std::optional<Measure> SplitUnit(std::string_view text);

}  // namespace steno::tabular
