// Lexer: reads the smallest parts of a regular expression. Internal to the module. Pure.
//
// The first error ends the input, so that callers need not test for one after each step.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "regex/syntax.h"

namespace steno::regex {

struct BackReference {
  uint32_t group = 0;
};
// A character, a class, or what is allowed only outside of brackets.
using Escape = std::variant<uint32_t, CharSet, Constraint, BackReference>;

class Lexer {
 public:
  // Reads the director and the options at the start of the pattern, which outlives it.
  Lexer(std::string_view pattern, const Options& options);

  const Options& options() const { return options_; }
  const std::optional<Error>& error() const { return error_; }
  void Fail(Error error);
  void Fail(std::string_view message) { Fail(Error{.message = message}); }

  bool at_end() const { return rest_.empty(); }
  bool Sees(std::string_view prefix) const { return rest_.starts_with(prefix); }
  bool Take(std::string_view prefix);
  // Returns 0 at the end.
  uint32_t TakeCharacter();
  // Skips comments, and in the expanded syntax white space.
  void SkipIgnored();
  // Whether a count such as {2,3} follows. Any other brace is an ordinary character.
  bool SeesBound();
  // Reads from the opening brace to the closing one. Returns whether there is a comma.
  bool TakeBound(uint32_t* min, uint32_t* max);
  // After the backslash. `groups`: how many have been opened.
  Escape TakeEscape(uint32_t groups, bool in_brackets);
  // After the opening bracket.
  CharSet TakeBrackets(uint32_t groups);
  CharSet SetOf(uint32_t character);

 private:
  void TakeOptions();
  void SkipSpace();
  uint32_t TakeNumber(uint32_t base, size_t digits_min, size_t digits_max);
  uint32_t TakeCodePoint(size_t digits_min, size_t digits_max);
  Escape TakeNumbered(uint32_t groups);
  // Reads up to and including `close`.
  std::string_view TakeName(std::string_view close);
  uint32_t TakeElement(std::string_view close);
  // Returns a character, or the set of a class.
  Escape TakeMember(uint32_t groups);
  void AddRange(CharRange range, std::vector<CharRange>* ranges);
  // Limits the time and the memory that sets take.
  void Spend(size_t ranges);

  const size_t size_;
  std::string_view rest_;
  Options options_;
  std::optional<Error> error_;
  size_t spent_ = 0;
};

}  // namespace steno::regex
