#include "regex/lexer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "base/utf8.h"

namespace steno::regex {
namespace {

constexpr std::string_view kBadEscape = "invalid escape \\ sequence";
constexpr std::string_view kBadCount = "invalid repetition count(s)";
constexpr std::string_view kBadRange = "invalid character range";
constexpr std::string_view kOpenBracket = "brackets [] not balanced";

// Returns 16 for what is no digit.
uint32_t DigitValue(char c) {
  return static_cast<uint32_t>(
      std::min<size_t>(std::string_view("0123456789abcdef").find(absl::ascii_tolower(c)), 16));
}

std::optional<Escape> FixedEscape(char letter, Alphabet alphabet) {
  constexpr std::string_view kLetters = "abBefnrtv";
  constexpr std::string_view kCharacters = "\a\b\\\x1B\f\n\r\t\v";
  constexpr std::pair<char, Constraint> kConstraints[] = {
      {'A', Constraint::kTextBegin}, {'Z', Constraint::kTextEnd},  {'m', Constraint::kWordBegin},
      {'M', Constraint::kWordEnd},   {'y', Constraint::kBoundary}, {'Y', Constraint::kNoBoundary}};
  constexpr std::pair<char, std::string_view> kClasses[] = {
      {'d', "digit"}, {'s', "space"}, {'w', "word"}};
  if (const size_t at = kLetters.find(letter); at != std::string_view::npos) {
    return uint32_t{static_cast<uint8_t>(kCharacters[at])};
  }
  for (const auto& [known, constraint] : kConstraints) {
    if (letter == known) return constraint;
  }
  for (const auto& [known, name] : kClasses) {
    if (absl::ascii_tolower(letter) != known) continue;
    const CharSet& members = *FindClass(name, alphabet);
    return letter == known ? members : members.Complement();
  }
  return std::nullopt;
}

}  // namespace

Lexer::Lexer(std::string_view pattern, const Options& options)
    : size_(pattern.size()), rest_(pattern), options_(options) {
  constexpr size_t kPatternBytesMax = 1 << 20;
  if (pattern.size() > kPatternBytesMax) Fail(kTooComplex);
  if (!options_.literal) TakeOptions();
}

void Lexer::TakeOptions() {
  if (Take("***=")) {
    options_.literal = true;
    return;
  }
  Take("***:");
  if (!Sees("(?") || rest_.size() < 3 || !absl::ascii_isalpha(rest_[2])) return;
  Take("(?");
  while (!Take(")")) {
    if (Sees("b") || Sees("e")) return Fail(kOtherSyntax);
    if (at_end() || !options_.Set(rest_[0])) return Fail("invalid embedded option");
    rest_.remove_prefix(1);
  }
}

void Lexer::Fail(Error error) {
  error.offset = size_ - rest_.size();
  if (!error_.has_value()) error_ = error;
  rest_ = {};
}

void Lexer::Spend(size_t ranges) {
  constexpr size_t kRangesMax = 2 << 20;
  spent_ += ranges;
  if (spent_ > kRangesMax) Fail(kTooComplex);
}

bool Lexer::Take(std::string_view prefix) {
  if (!Sees(prefix)) return false;
  rest_.remove_prefix(prefix.size());
  return true;
}

uint32_t Lexer::TakeCharacter() {
  if (at_end()) return 0;
  const std::string_view character = rest_.substr(0, utf8::CharacterBytes(rest_[0]));
  rest_.remove_prefix(character.size());
  return std::min(utf8::Decode(character), kLastCharacter);
}

void Lexer::SkipSpace() {
  while (options_.expanded && !at_end()) {
    const std::string_view before = rest_;
    const uint32_t c = TakeCharacter();
    if (c == '#') {
      rest_.remove_prefix(std::min(rest_.find('\n'), rest_.size()));
    } else if (!FindClass("space", c < 0x80 ? Alphabet::kAscii : Alphabet::kUnicode)->Contains(c)) {
      rest_ = before;
      return;
    }
  }
}

void Lexer::SkipIgnored() {
  for (SkipSpace(); Take("(?#"); SkipSpace()) {
    rest_.remove_prefix(std::min(rest_.find(')'), rest_.size()));
    Take(")");
  }
}

// A value that is too large for any use stays too large.
uint32_t Lexer::TakeNumber(uint32_t base, size_t digits_min, size_t digits_max) {
  constexpr uint64_t kValueMax = 0x7FFFFFFF;
  uint64_t value = 0;
  size_t digits = 0;
  for (; digits < digits_max && !at_end() && DigitValue(rest_[0]) < base; ++digits) {
    value = std::min((value * base) + DigitValue(rest_[0]), kValueMax);
    rest_.remove_prefix(1);
  }
  if (digits < digits_min) Fail(kBadEscape);
  return static_cast<uint32_t>(value);
}

bool Lexer::SeesBound() {
  const std::string_view before = rest_;
  if (!Take("{")) return false;
  SkipSpace();
  const bool has_digit = !at_end() && absl::ascii_isdigit(rest_[0]);
  rest_ = before;
  return has_digit;
}

bool Lexer::TakeBound(uint32_t* min, uint32_t* max) {
  constexpr uint32_t kCountMax = 1000;  // PostgreSQL's is 255
  const auto take_count = [this] {
    SkipSpace();
    if (at_end() || !absl::ascii_isdigit(rest_[0])) return kUnbounded;
    const uint32_t count = TakeNumber(10, 1, SIZE_MAX);
    if (count > kCountMax) Fail(kBadCount);
    SkipSpace();
    return count;
  };
  Take("{");
  *min = take_count();
  const bool has_comma = Take(",");
  *max = has_comma ? take_count() : *min;
  if (at_end()) Fail("braces {} not balanced");
  if (*min > *max || !Take("}")) Fail(kBadCount);
  return has_comma;
}

// PostgreSQL accepts values beyond Unicode, which may end a range.
uint32_t Lexer::TakeCodePoint(size_t digits_min, size_t digits_max) {
  constexpr uint32_t kValueMax = 0x7FFFFFFE;
  const uint32_t value = TakeNumber(16, digits_min, digits_max);
  if (value > kValueMax) Fail(kBadEscape);
  return value;
}

// One digit refers back, and so do several if there is such a group. Otherwise they are octal.
Escape Lexer::TakeNumbered(uint32_t groups) {
  const std::string_view digits = rest_;
  if (!Sees("0")) {
    const uint32_t group = TakeNumber(10, 1, SIZE_MAX);
    if (rest_.size() + 1 == digits.size() || group <= groups) return BackReference{group};
    rest_ = digits;
  }
  return TakeNumber(8, 1, digits[0] <= '3' ? 3 : 2);
}

Escape Lexer::TakeEscape(uint32_t groups, bool in_brackets) {
  if (at_end()) Fail(kBadEscape);
  if (at_end() || !absl::ascii_isalnum(rest_[0])) return TakeCharacter();
  const char letter = rest_[0];
  if (absl::ascii_isdigit(letter)) return TakeNumbered(groups);
  rest_.remove_prefix(1);
  if (!in_brackets && (letter == 'b' || letter == 'B')) {
    Fail({.kind = Error::Kind::kWordEscape, .message = kBadEscape});
  }
  if (std::optional<Escape> fixed = FixedEscape(letter, options_.alphabet)) {
    if (const auto* const set = std::get_if<CharSet>(&*fixed)) Spend(set->ranges().size());
    return *std::move(fixed);
  }
  if (letter == 'x') return TakeCodePoint(1, SIZE_MAX);
  if (letter == 'u') return TakeCodePoint(4, 4);
  if (letter == 'U') return TakeCodePoint(8, 8);
  if (letter != 'c' || at_end()) Fail(kBadEscape);
  return TakeCharacter() & 0x1FU;
}

std::string_view Lexer::TakeName(std::string_view close) {
  const std::string_view name = rest_.substr(0, rest_.find(close));
  rest_.remove_prefix(name.size());
  if (!Take(close)) Fail(kOpenBracket);
  return name;
}

uint32_t Lexer::TakeElement(std::string_view close) {
  const std::string_view name = TakeName(close);
  if (utf8::CountCharacters(name) == 1) return utf8::Decode(name);
  if (name.empty()) Fail("invalid collating element");
  Fail({.kind = Error::Kind::kUnsupported,
        .message = "names of collating elements are not supported"});
  return 0U;
}

Escape Lexer::TakeMember(uint32_t groups) {
  if (Take("[.")) return TakeElement(".]");
  if (Take("[=")) return SetOf(TakeElement("=]"));
  if (Take("[:")) {
    std::string_view name = TakeName(":]");
    if (options_.ignore_case && (name == "upper" || name == "lower")) name = "alpha";
    if (const CharSet* const members = FindClass(name, options_.alphabet)) {
      Spend(members->ranges().size());
      return *members;
    }
    Fail("invalid character class");
  }
  if (at_end()) Fail(kOpenBracket);
  if (!Take("\\")) return TakeCharacter();
  Escape escape = TakeEscape(groups, /*in_brackets=*/true);
  if (std::holds_alternative<uint32_t>(escape) || std::holds_alternative<CharSet>(escape)) {
    return escape;
  }
  Fail(kBadEscape);
  return 0U;
}

void Lexer::AddRange(CharRange range, std::vector<CharRange>* ranges) {
  constexpr size_t kCharactersPerRange = 8;
  if (range.first > kLastCharacter) return;
  range.last = std::min(range.last, kLastCharacter);
  ranges->push_back(range);
  if (options_.only_ascii_has_case) range.last = std::min<uint32_t>(range.last, 0x7F);
  Spend(1 + (options_.ignore_case ? AppendOtherCases(range, ranges) / kCharactersPerRange : 0));
}

CharSet Lexer::SetOf(uint32_t character) {
  std::vector<CharRange> ranges;
  AddRange({character, character}, &ranges);
  return CharSet(std::move(ranges));
}

CharSet Lexer::TakeBrackets(uint32_t groups) {
  const bool negated = Take("^");
  const auto sees_range = [this] { return Sees("-") && !Sees("-]"); };
  std::vector<CharRange> ranges;
  // The first member may be a closing bracket or a hyphen.
  do {
    const Escape member = TakeMember(groups);
    if (const auto* const set = std::get_if<CharSet>(&member)) {
      ranges.insert(ranges.end(), set->ranges().begin(), set->ranges().end());
    } else {
      const uint32_t first = std::get<uint32_t>(member);
      const Escape end = sees_range() && Take("-") ? TakeMember(groups) : member;
      const auto* const last = std::get_if<uint32_t>(&end);
      if (last != nullptr && first <= *last) {
        AddRange({first, *last}, &ranges);
      } else {
        Fail(kBadRange);
      }
    }
    if (sees_range()) Fail(kBadRange);
  } while (!error_.has_value() && !Take("]"));
  if (negated && options_.newline_stops_dot) ranges.push_back({'\n', '\n'});
  const CharSet members(std::move(ranges));
  return negated ? members.Complement() : members;
}

}  // namespace steno::regex
