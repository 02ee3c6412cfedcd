#include "auth/rules/name_pattern.h"

#include <fmt/format.h>

#include <utility>

#include "regex/regex.h"

namespace steno::auth {

absl::StatusOr<NamePattern> NamePattern::Parse(ConfigWord word) {
  NamePattern pattern;
  if (word.text.starts_with('/')) {
    const std::string source = word.text.substr(1);
    // As in PostgreSQL, classes such as \w have only ASCII.
    auto compiled =
        regex::Regex::Compile(source, {.alphabet = regex::Alphabet::kAscii}, regex::Need::kGroups);
    if (!compiled.has_value()) {
      return absl::InvalidArgumentError(
          fmt::format("invalid regular expression \"{}\": {}", source, compiled.error().message));
    }
    // A search for them can give up, and neither answer would then be safe for a rule that rejects.
    if ((*compiled)->has_back_references()) {
      return absl::InvalidArgumentError(
          fmt::format("back references are not supported in regular expression \"{}\"", source));
    }
    pattern.regex_ = *std::move(compiled);
  }
  pattern.word_ = std::move(word);
  return pattern;
}

bool NamePattern::has_capture() const {
  return is_regex() && regex_->group_count() > 0;
}

bool NamePattern::MatchesName(std::string_view name) const {
  return is_regex() ? *regex::Search(regex_, name).Matches() : name == word_.text;
}

Verdict NamePattern::MatchesRole(std::string_view role, const RoleFacts* facts) const {
  if (is_group()) return IsMemberOf(std::string_view(word_.text).substr(1), facts);
  return word_.Is("all") || MatchesName(role) ? Verdict::kYes : Verdict::kNo;
}

std::optional<std::string> NamePattern::Capture(std::string_view name) const {
  const Result<regex::Groups, regex::Error> groups = regex::Search(regex_, name).Find(0);
  if (!groups.has_value() || groups->empty() || (*groups)[1].data() == nullptr) return std::nullopt;
  return std::string((*groups)[1]);
}

Verdict IsMemberOf(std::string_view group, const RoleFacts* facts) {
  if (facts == nullptr) return Verdict::kNeedsRole;
  return facts->member_of.contains(group) ? Verdict::kYes : Verdict::kNo;
}

Verdict Either(Verdict a, Verdict b) {
  return a == Verdict::kYes || b == Verdict::kNo ? a : b;
}

}  // namespace steno::auth
