#include "auth/rules/name_pattern.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <utility>

namespace steno::auth {

absl::StatusOr<NamePattern> NamePattern::Parse(ConfigWord word) {
  NamePattern pattern;
  if (word.text.starts_with('/')) {
    RE2::Options options;
    options.set_log_errors(false);
    options.set_dot_nl(true);  // as in PostgreSQL
    const std::string source = word.text.substr(1);
    pattern.regex_ = std::make_shared<const RE2>(source, options);
    if (!pattern.regex_->ok()) {
      return absl::InvalidArgumentError(fmt::format("invalid regular expression \"{}\"", source));
    }
  }
  pattern.word_ = std::move(word);
  return pattern;
}

bool NamePattern::has_capture() const {
  return is_regex() && regex_->NumberOfCapturingGroups() > 0;
}

bool NamePattern::MatchesName(std::string_view name) const {
  return is_regex() ? RE2::PartialMatch(name, *regex_) : name == word_.text;
}

Verdict NamePattern::MatchesRole(std::string_view role, const RoleFacts* facts) const {
  if (is_group()) return IsMemberOf(std::string_view(word_.text).substr(1), facts);
  return word_.Is("all") || MatchesName(role) ? Verdict::kYes : Verdict::kNo;
}

std::optional<std::string> NamePattern::Capture(std::string_view name) const {
  std::string captured;
  if (!RE2::PartialMatch(name, *regex_, &captured)) return std::nullopt;
  return captured;
}

Verdict IsMemberOf(std::string_view group, const RoleFacts* facts) {
  if (facts == nullptr) return Verdict::kNeedsRole;
  return facts->member_of.contains(group) ? Verdict::kYes : Verdict::kNo;
}

Verdict Either(Verdict a, Verdict b) {
  return a == Verdict::kYes || b == Verdict::kNo ? a : b;
}

}  // namespace steno::auth
