#include "sql/types/upgrade/pattern_changes.h"

#include <algorithm>
#include <initializer_list>

#include "absl/strings/ascii.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/text/regex.h"
#include "sql/types/upgrade/old_regex.h"

namespace steno::sql {
namespace {

bool PatternHas(std::string_view pattern, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(
      parts, [pattern](std::string_view part) { return pattern.find(part) != pattern.npos; });
}

// Such as [Aa], which RE2 merges wrongly with an alternative.
bool HasLetterInBothCases(std::string_view pattern) {
  for (size_t i = 0; i + 3 < pattern.size(); ++i) {
    if (pattern[i] == '[' && pattern[i + 3] == ']' &&
        absl::ascii_tolower(pattern[i + 1]) == absl::ascii_tolower(pattern[i + 2])) {
      return true;
    }
  }
  return false;
}

// Returns the letters of "(?i)" at the start.
std::string_view EmbeddedOptions(std::string_view pattern) {
  if (pattern.starts_with("***:")) pattern.remove_prefix(4);
  if (!pattern.starts_with("(?")) return {};
  pattern.remove_prefix(2);
  return {pattern.begin(), std::ranges::find_if_not(pattern, absl::ascii_isalpha)};
}

}  // namespace

PatternChange ChangeOfPattern(std::string_view pattern, std::string_view flags, regex::Need need) {
  const SqlResult<regex::Options> options = RegexOptionsOf(flags, regex::Alphabet::kAscii);
  if (!options.has_value()) return PatternChange::kResults;
  const auto compiled = regex::Regex::Compile(WithWordBoundaries(pattern, flags), *options, need);
  if (!compiled.has_value()) return PatternChange::kResults;
  const regex::Regex& today = **compiled;
  const std::string letters = std::string(flags).append(EmbeddedOptions(pattern));
  const bool has_other_groups =
      need == regex::Need::kGroups && today.group_count() > 0 && !today.is_divided_by_re2();
  const bool has_other_ends =
      need != regex::Need::kExistence &&
      (PatternHas(pattern, {"}?", "{0}", "{0,0}", "{1,1}", "\\*?", "\\+?", "\\??"}) ||
       (!today.is_run_by_re2() && PatternHas(pattern, {"*?", "+?", "??"})));
  const bool has_other_brackets =
      PatternHas(pattern, {"[[.", "[[=", ".]]", "=]]", "[[:<:]]", "[[:>:]]"}) ||
      (PatternHas(pattern, {"[^"}) && PatternHas(letters, {"n", "m", "p"}));
  if (has_other_groups || has_other_ends || has_other_brackets) return PatternChange::kResults;
  // Boost, which has classes of its own, also took over what was too large for RE2.
  const bool has_other_classes =
      !today.is_run_by_re2() || PatternHas(letters, {"i", "x"}) ||
      PatternHas(pattern, {"\\s", "\\S", "[:", "\\b", "\\B", "\\m", "\\M", "\\y", "\\Y"}) ||
      (PatternHas(pattern, {"\\w", "\\W"}) && PatternHas(pattern, {"{"}));
  return has_other_classes || HasLetterInBothCases(pattern) ? PatternChange::kRareCharacters
                                                            : PatternChange::kNone;
}

SqlStatus CheckNotOnlyOldPattern(std::string_view pattern, std::string_view flags) {
  const SqlResult<RegexSearcher> today =
      RegexSearcher::Of(pattern, flags, "", regex::Need::kExistence);
  if (today.has_value() || !old_regex::Compile(pattern, flags, /*unicode=*/false).has_value())
    return {};
  return today.error();
}

std::string WithWordBoundaries(std::string_view pattern, std::string_view flags) {
  std::string out(pattern);
  const SqlResult<regex::Options> options = RegexOptionsOf(flags, regex::Alphabet::kAscii);
  while (options.has_value() && PatternHas(out, {"\\b", "\\B"})) {
    PollCancel(out.size());
    const auto compiled = regex::Regex::Compile(out, *options, regex::Need::kExistence);
    if (compiled.has_value() || compiled.error().kind != regex::Error::Kind::kWordEscape) break;
    char& letter = out[compiled.error().offset - 1];
    letter = letter == 'b' ? 'y' : 'Y';
  }
  return out;
}

}  // namespace steno::sql
