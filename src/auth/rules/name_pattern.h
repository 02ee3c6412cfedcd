// NamePattern: a name, keyword or regular expression in pg_hba.conf or pg_ident.conf. Pure.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "auth/rules/config_lines.h"

namespace steno::regex {
class Regex;
}

namespace steno::auth {

// What the catalog says about the role of a login.
struct RoleFacts {
  std::set<std::string, std::less<>> member_of;  // directly or not, and the role itself
  bool reaches_superuser = false;                // one of them is a superuser
};

// kNeedsRole: the answer depends on RoleFacts, which the caller has not passed.
enum class Verdict { kNo, kYes, kNeedsRole };

class NamePattern {
 public:
  // A word that begins with a slash is a regular expression.
  static absl::StatusOr<NamePattern> Parse(ConfigWord word);

  const ConfigWord& word() const { return word_; }
  bool is_regex() const { return regex_ != nullptr; }
  bool is_group() const { return !word_.quoted && word_.text.starts_with('+'); }
  bool has_capture() const;

  // Ignores keywords.
  bool MatchesName(std::string_view name) const;
  // Also knows `all` and `+role`. `facts` may be null.
  Verdict MatchesRole(std::string_view role, const RoleFacts* facts) const;
  // Returns the text of the first parentheses, if they take part in a match.
  // REQUIRES: has_capture().
  std::optional<std::string> Capture(std::string_view name) const;

 private:
  ConfigWord word_;
  std::shared_ptr<const regex::Regex> regex_;
};

// `facts` may be null.
Verdict IsMemberOf(std::string_view group, const RoleFacts* facts);
// Returns kYes if one of them is; otherwise kNeedsRole if one of them is.
Verdict Either(Verdict a, Verdict b);

}  // namespace steno::auth
