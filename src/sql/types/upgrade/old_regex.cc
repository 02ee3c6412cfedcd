#include "sql/types/upgrade/old_regex.h"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "base/utf8.h"
#include "regex/char_set.h"
#include "regex/re2_program.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/regex_cache.h"
#include "sql/types/text/text_util.h"
#include "sql/types/upgrade/old_regex_backtracking.h"

namespace steno::sql::old_regex {

// One of both.
struct Regex {
  std::unique_ptr<const RE2> linear;
  std::unique_ptr<const BacktrackingRegex> backtracking;
  // If the pattern has non-greedy quantifiers, `linear` only divides a match among the groups. The
  // match itself is the shortest one, or else the one that `longest` finds.
  bool prefers_shortest = false;
  std::unique_ptr<const RE2> longest = nullptr;
};

namespace {

// Memory of one compiled expression. Beyond: 2201B.
constexpr int64_t kRegexBytesMax = 16 << 20;

struct Flags {
  bool ignore_case = false;
  bool newline_stops_dot = false;
  bool line_anchors = false;
  bool literal = false;
  bool expanded = false;
  bool global = false;
};

// Returns `flags` as the letters change them.
SqlResult<Flags> ParseFlags(std::string_view text, Flags flags = {}) {
  for (size_t i = 0; i < text.size(); ++i) {
    switch (text[i]) {
      case 'g':
        flags.global = true;
        break;
      case 'i':
        flags.ignore_case = true;
        break;
      case 'c':
        flags.ignore_case = false;
        break;
      case 'n':
      case 'm':
        flags.newline_stops_dot = flags.line_anchors = true;
        break;
      case 'p':
        flags.newline_stops_dot = true;
        flags.line_anchors = false;
        break;
      case 'w':
        flags.newline_stops_dot = false;
        flags.line_anchors = true;
        break;
      case 's':
        flags.newline_stops_dot = flags.line_anchors = false;
        break;
      case 'q':
        flags.literal = true;
        break;
      case 'x':
        flags.expanded = true;
        break;
      case 't':
        flags.expanded = false;
        break;
      case 'e':
        break;
      default:
        return errors::InvalidParameterValue(StrCat("invalid regular expression option: \"",
                                                    utf8::FirstCharacter(text.substr(i)), "\""));
    }
  }
  return flags;
}

inline re2::StringPiece Piece(std::string_view v) {
  return {v.data(), v.size()};
}

struct Translated {
  std::string pattern;
  bool non_greedy = false;
  bool backtracks = false;       // RE2 does not know all of it
  bool unicode_classes = false;  // classes are written out for all of Unicode
};

// Whether \m or \M means no more than \b, because a word character stands on its inner side.
bool IsPlainBoundary(char escape, std::string_view before, std::string_view after) {
  if (escape == 'M') {
    if (before.ends_with("\\w") || before.ends_with("\\w+")) return true;
    size_t word = before.size();
    while (word > 0 && absl::ascii_isalnum(before[word - 1])) --word;
    if (word == before.size()) return false;
    if (word == 0 || before[word - 1] != '\\') return true;
    // The last character may belong to an escape, and numeric ones have several.
    return before.size() - word > 1 && !absl::StrContains("0123456789xuUc", before[word]);
  }
  const size_t atom = after.starts_with("\\w")                          ? 2
                      : !after.empty() && absl::ascii_isalnum(after[0]) ? 1
                                                                        : 0;
  return atom > 0 && after.substr(atom, 1).find_first_of("*?{") == std::string_view::npos;
}

// Returns the members as they stand between brackets; nullopt if RE2's own class is used.
std::optional<std::string> UnicodeClass(std::string_view name, bool complement) {
  const regex::CharSet* const set = regex::FindClass(name, regex::Alphabet::kUnicode);
  if (set == nullptr || set->ranges().back().last <= UINT8_MAX) return std::nullopt;
  const regex::CharSet members = complement ? set->Complement() : *set;
  std::string text;
  for (const auto& [first, last] : members.ranges()) {
    absl::StrAppend(&text, "\\x{", absl::Hex(first), "}-\\x{", absl::Hex(last), "}");
  }
  return text;
}

// Appends \w, \W, \s or \S for all of Unicode. Returns false for other escapes.
bool AppendClassEscape(char escape, bool in_brackets, Translated* out) {
  const char lower = absl::ascii_tolower(escape);
  if (!out->unicode_classes || (lower != 'w' && lower != 's')) return false;
  const std::string members =
      UnicodeClass(lower == 'w' ? "word" : "space", lower != escape).value_or("");
  StrAppend(&out->pattern, in_brackets ? "" : "[", members, in_brackets ? "" : "]");
  return true;
}

// Appends the character that the leading hexadecimal digits name, and returns their number.
size_t AppendHexCharacter(std::string_view text, Translated* out) {
  // RE2 refuses higher values, which may end a range.
  constexpr uint32_t kLastCodePoint = 0x10FFFF;
  uint32_t value = kLastCodePoint;
  const char* const end = std::from_chars(text.data(), text.data() + text.size(), value, 16).ptr;
  const std::string_view digits = text.substr(0, static_cast<size_t>(end - text.data()));
  if (digits.empty()) return 0;
  StrAppend(&out->pattern, "\\x{", value < kLastCodePoint ? digits : "10FFFF", "}");
  return digits.size();
}

// Appends an octal escape, or a back reference of several digits, given from its first digit on.
// Returns its digit count; 0 for other escapes. `groups` is the number of those opened before it.
size_t AppendNumberedEscape(std::string_view text, size_t groups, Translated* out) {
  size_t number = SIZE_MAX;
  const char* end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  if (!text.starts_with('0') && end - text.data() < 2) return 0;
  if (!text.starts_with('0') && number <= groups) {
    out->backtracks = true;
    StrAppend(&out->pattern, "\\g{", number, "}");
  } else {
    // The value has at most three digits, and fits a byte.
    const std::string_view digits = text.substr(0, text[0] <= '3' ? 3 : 2);
    end = std::from_chars(digits.data(), digits.data() + digits.size(), number, 8).ptr;
    if (end != digits.data()) absl::StrAppend(&out->pattern, "\\x{", absl::Hex(number), "}");
  }
  return static_cast<size_t>(end - text.data());
}

// Appends \xhhh, \uwxyz or \Ustuvwxyz, given from its letter on. Returns its digit count, or 0.
size_t AppendCodePoint(std::string_view escape, Translated* out) {
  if (escape[0] == 'x') return AppendHexCharacter(escape.substr(1), out);
  const size_t count = escape[0] == 'u' ? 4 : escape[0] == 'U' ? 8 : 0;
  const std::string_view digits = escape.substr(1, count);
  if (count == 0 || digits.size() < count || !std::ranges::all_of(digits, absl::ascii_isxdigit))
    return 0;
  StrAppend(&out->pattern, "\\x{", digits, "}");
  return count;
}

// `name`: "[:alpha:]".
void AppendNamedClass(std::string_view name, Translated* out) {
  const auto members =
      out->unicode_classes ? UnicodeClass(name.substr(2, name.size() - 4), false) : std::nullopt;
  out->pattern.append(members.value_or(std::string(name)));
}

// `at`: the position of the character behind the backslash.
void TranslateEscape(std::string_view pattern, size_t at, Translated* out) {
  const char c = pattern[at];
  switch (c) {
    case 'm':
    case 'M':
    case 'y':
    case 'Y': {
      const bool is_plain = c == 'y' || c == 'Y' ||
                            IsPlainBoundary(c, pattern.substr(0, at - 1), pattern.substr(at + 1));
      // RE2's \b knows only ASCII, and has no direction.
      out->backtracks = out->backtracks || out->unicode_classes || !is_plain;
      out->pattern.append(c == 'Y' ? "\\B" : is_plain ? "\\b" : c == 'm' ? "\\<" : "\\>");
      return;
    }
    case 'Z':
      out->pattern.append("\\z");
      return;
    case 'e':
      out->pattern.append("\\x1B");
      return;
    default:
      break;
  }
  if (c >= '1' && c <= '9') out->backtracks = true;
  out->pattern.push_back('\\');
  out->pattern.push_back(c);
}

// Returns the pattern without its leading director or embedded options: "***:", "***=", "(?i)".
SqlResult<std::string_view> TakeOptions(std::string_view pattern, Flags* flags) {
  if (flags->literal) return pattern;
  if (pattern.starts_with("***=")) {
    flags->literal = true;
    return pattern.substr(4);
  }
  if (pattern.starts_with("***:")) pattern.remove_prefix(4);
  if (pattern.starts_with("(?") && pattern.size() > 2 && absl::ascii_isalpha(pattern[2])) {
    const size_t end = pattern.find(')');
    if (end != std::string_view::npos) {
      ASSIGN_OR_RETURN(const Flags embedded, ParseFlags(pattern.substr(2, end - 2), *flags));
      const bool global = flags->global;
      *flags = embedded;
      flags->global = global;
      pattern.remove_prefix(end + 1);
    }
  }
  return pattern;
}

// Returns the length of the comment or ignored space that `text` starts with, or 0.
size_t IgnoredLength(std::string_view text, const Flags& flags) {
  if (text.starts_with("(?#")) return std::min(text.find(')'), text.size() - 1) + 1;
  if (!flags.expanded) return 0;
  if (text[0] == '#') return std::min(text.find('\n'), text.size());
  return absl::ascii_isspace(text[0]) ? 1 : 0;
}

SqlResult<Translated> Translate(std::string_view pattern, bool unicode_classes, Flags* flags) {
  ASSIGN_OR_RETURN(pattern, TakeOptions(pattern, flags));
  Translated out{.unicode_classes = unicode_classes};
  if (flags->literal) {
    out.pattern = RE2::QuoteMeta(Piece(pattern));
    return out;
  }
  bool in_brackets = false;
  size_t groups = 0;
  for (size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    const char next = i + 1 < pattern.size() ? pattern[i + 1] : '\0';
    if (c == '\\' && next != '\0') {
      ++i;
      if (AppendClassEscape(next, in_brackets, &out)) continue;
      if (const size_t digits = AppendCodePoint(pattern.substr(i), &out)) {
        i += digits;
      } else if (const size_t length =
                     AppendNumberedEscape(pattern.substr(i), in_brackets ? 0 : groups, &out)) {
        i += length - 1;
      } else if (in_brackets) {
        out.pattern.append({c, next});
      } else {
        TranslateEscape(pattern, i, &out);
      }
      continue;
    }
    if (in_brackets) {
      // A class such as [:alpha:] has its own closing bracket.
      if (c == '[' && next == ':') {
        const size_t end = pattern.find(":]", i + 2);
        if (end != std::string_view::npos) {
          AppendNamedClass(pattern.substr(i, end + 2 - i), &out);
          i = end + 1;
          continue;
        }
      }
      in_brackets = c != ']';
      out.pattern.push_back(c);
      continue;
    }
    if (const size_t ignored = IgnoredLength(pattern.substr(i), *flags)) {
      i += ignored - 1;
      continue;
    }
    const std::string_view start = pattern.substr(i, 3);
    if (c == '(' && next != '?') ++groups;
    if (start == "(?=" || start == "(?!" || start == "(?<") out.backtracks = true;
    if (c == '?' && i > 0 &&
        std::string_view("*+?}").find(pattern[i - 1]) != std::string_view::npos) {
      out.non_greedy = true;
    }
    out.pattern.push_back(c);
    if (c == '[') {
      in_brackets = true;
      // A bracket right behind the opening one, or behind '^', is literal.
      size_t k = i + 1;
      if (k < pattern.size() && pattern[k] == '^') out.pattern.push_back(pattern[k++]);
      if (k < pattern.size() && pattern[k] == ']') {
        out.pattern.append("\\]");
        ++k;
      }
      i = k - 1;
    }
  }
  return out;
}

// Returns the position of the last character of the escape or bracket expression at `at`.
size_t EndOfAtom(std::string_view pattern, size_t at) {
  if (pattern[at] == '\\') {
    const bool braced = pattern.substr(at + 1, 2) == "x{" || pattern.substr(at + 1, 2) == "p{";
    return braced ? std::min(pattern.find('}', at), pattern.size()) : at + 1;
  }
  for (++at; at < pattern.size() && pattern[at] != ']'; ++at) {
    if (pattern[at] == '\\') {
      ++at;
    } else if (pattern.substr(at, 2) == "[:") {
      at = std::min(pattern.find(":]", at + 2), pattern.size()) + 1;
    }
  }
  return at;
}

// Whether the translated pattern as a whole is non-greedy. The first atom that has a preference
// decides; alternatives are greedy, and {n} keeps the preference of its atom.
bool PrefersShortest(std::string_view pattern) {
  enum class Preference : uint8_t { kNone, kLongest, kShortest };
  std::vector<Preference> groups(1, Preference::kNone);
  Preference atom = Preference::kNone;
  for (size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    const bool counts = c == '{' && i + 1 < pattern.size() && absl::ascii_isdigit(pattern[i + 1]);
    if (c == '*' || c == '+' || c == '?' || counts) {
      const size_t end = counts ? std::min(pattern.find('}', i), pattern.size() - 1) : i;
      const bool exact = counts && pattern.find(',', i) > end;
      const bool lazy = pattern.substr(end + 1, 1) == "?";
      if (!exact) atom = lazy ? Preference::kShortest : Preference::kLongest;
      i = lazy ? end + 1 : end;
      continue;
    }
    if (groups.back() == Preference::kNone) groups.back() = atom;
    atom = Preference::kNone;
    if (c == '\\' || c == '[') {
      i = EndOfAtom(pattern, i);
    } else if (c == '|') {
      groups.back() = Preference::kLongest;
    } else if (c == '(') {
      groups.push_back(Preference::kNone);
      if (pattern.substr(i + 1, 1) == "?") ++i;
    } else if (c == ')' && groups.size() > 1) {
      atom = groups.back();
      groups.pop_back();
    }
  }
  return (groups[0] == Preference::kNone ? atom : groups[0]) == Preference::kShortest;
}

// Returns the end of the preferred match at `begin`, given that one match ends at `end`.
size_t PreferredEnd(const Regex& regex, std::string_view text, size_t begin, size_t end) {
  if (regex.longest != nullptr) {
    re2::StringPiece match;
    const bool found =
        regex.longest->Match(Piece(text), begin, text.size(), RE2::ANCHOR_START, &match, 1);
    return found ? begin + match.size() : end;
  }
  if (!regex.prefers_shortest) return end;
  // RE2 cannot stop at the first accepting state, so this bisects. Most matches are the shortest
  // already, which the first step shows.
  size_t low = begin;
  for (size_t limit = end - 1; low < end; limit = low + (end - low) / 2) {
    if (regex.linear->Match(Piece(text), begin, limit, RE2::ANCHOR_START, nullptr, 0)) {
      end = limit;
    } else {
      low = limit + 1;
    }
  }
  return end;
}

// PostgreSQL's words for what is wrong.
std::string Explain(const RE2& regex) {
  switch (regex.error_code()) {
    case RE2::ErrorMissingParen:
    case RE2::ErrorUnexpectedParen:
      return "parentheses () not balanced";
    case RE2::ErrorMissingBracket:
      return "brackets [] not balanced";
    case RE2::ErrorRepeatArgument:
    case RE2::ErrorRepeatOp:
      return "quantifier operand invalid";
    case RE2::ErrorRepeatSize:
      return "invalid repetition count(s)";
    case RE2::ErrorBadCharRange:
      return "invalid character range";
    case RE2::ErrorBadCharClass:
      return "invalid character class";
    case RE2::ErrorBadEscape:
    case RE2::ErrorTrailingBackslash:
      return "invalid escape \\ sequence";
    case RE2::ErrorPatternTooLarge:
      return "regular expression is too complex";
    default:
      return regex.error();
  }
}

SqlResult<Compiled> CompileBacktracking(std::string_view pattern, Flags flags) {
  // Boost's own classes know Unicode.
  ASSIGN_OR_RETURN(const Translated translated, Translate(pattern, false, &flags));
  ASSIGN_OR_RETURN(
      auto backtracking,
      BacktrackingRegex::Compile(translated.pattern, {.ignore_case = flags.ignore_case,
                                                      .newline_stops_dot = flags.newline_stops_dot,
                                                      .line_anchors = flags.line_anchors,
                                                      .longest = !translated.non_greedy}));
  return std::make_shared<const Regex>(nullptr, std::move(backtracking));
}

SqlResult<Compiled> CompileUncached(std::string_view pattern, const Flags& given, bool unicode) {
  Flags flags = given;
  ASSIGN_OR_RETURN(const Translated translated, Translate(pattern, unicode, &flags));
  if (translated.backtracks) return CompileBacktracking(pattern, given);
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kRegexBytesMax);
  options.set_case_sensitive(!flags.ignore_case);
  options.set_dot_nl(!flags.newline_stops_dot);
  options.set_longest_match(!translated.non_greedy);
  const std::string text = flags.line_anchors ? "(?m)" + translated.pattern : translated.pattern;
  const auto compile = [&] {
    regex::ReserveForRe2(text.size());
    const AllocationMeter::NoThrow no_throw;
    return std::make_unique<const RE2>(text, options);
  };
  auto compiled = compile();
  // \w{1,1000} is too large for RE2 with all letters of Unicode.
  if (unicode && compiled->error_code() == RE2::ErrorPatternTooLarge) {
    return CompileBacktracking(pattern, given);
  }
  if (!compiled->ok()) return errors::InvalidRegex(Explain(*compiled));
  const bool shortest = translated.non_greedy && PrefersShortest(translated.pattern);
  std::unique_ptr<const RE2> longest;
  if (translated.non_greedy && !shortest) {
    options.set_longest_match(true);
    longest = compile();
  }
  return std::make_shared<const Regex>(std::move(compiled), nullptr, shortest, std::move(longest));
}

}  // namespace

SqlResult<Compiled> Compile(std::string_view pattern, std::string_view flags, bool unicode) {
  thread_local RegexCache<Compiled> cache;
  return cache.Get(StrCat(unicode ? 'u' : 'a', flags, '/', pattern), [&]() -> SqlResult<Compiled> {
    ASSIGN_OR_RETURN(const Flags parsed, ParseFlags(flags));
    return CompileUncached(pattern, parsed, unicode);
  });
}

SqlResult<bool> Matches(const Regex& regex, std::string_view text) {
  if (regex.linear != nullptr) {
    const AllocationMeter::NoThrow no_throw;
    return regex.linear->Match(Piece(text), 0, text.size(), RE2::UNANCHORED, nullptr, 0);
  }
  ASSIGN_OR_RETURN(const std::vector<std::string_view> groups, regex.backtracking->Find(text, 0));
  return !groups.empty();
}

SqlResult<std::vector<std::string_view>> Find(const Regex& regex, std::string_view text,
                                              size_t from) {
  if (regex.linear == nullptr) return regex.backtracking->Find(text, from);
  const AllocationMeter::NoThrow no_throw;
  const RE2& linear = *regex.linear;
  std::vector<std::string_view> groups;
  std::vector<re2::StringPiece> pieces(static_cast<size_t>(linear.NumberOfCapturingGroups()) + 1);
  const auto count = static_cast<int>(pieces.size());
  if (!linear.Match(Piece(text), from, text.size(), RE2::UNANCHORED, pieces.data(), count)) {
    return groups;
  }
  const auto begin = static_cast<size_t>(pieces[0].data() - text.data());
  const size_t end = PreferredEnd(regex, text, begin, begin + pieces[0].size());
  if (end != begin + pieces[0].size()) {
    linear.Match(Piece(text), begin, end, RE2::ANCHOR_BOTH, pieces.data(), count);
  }
  for (const re2::StringPiece& piece : pieces) groups.emplace_back(piece.data(), piece.size());
  return groups;
}

}  // namespace steno::sql::old_regex
