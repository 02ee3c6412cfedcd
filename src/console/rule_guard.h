// RuleGuard: applies the login rules to the console. A browser keeps a login while its address,
// the rules and the database of a page change, so each request and each session is checked again.
// Browsers are not asked for certificates, so a rule that needs one admits none. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "console/logins.h"
#include "login/rule_check.h"

namespace steno::login {
class RuleFiles;
}

namespace steno::console {

class RuleGuard {
 public:
  struct Methods {
    bool password = false;
    bool token = false;
  };

  // `files` outlives it.
  RuleGuard(login::RuleFiles* files, login::RuleCheck::FindRole find_role)
      : files_(*files), find_role_(std::move(find_role)) {}

  // Returns what a browser can log in with, to any database. Fails if the rules refuse the role
  // at this address whatever it presents.
  Task<steno::Result<Methods, login::Denial>> FindMethods(std::string user, std::string peer);
  // Checks that a rule for the database, or for any, accepts what the login was made with.
  Task<steno::Result<void, login::Denial>> Check(const Login* login, std::string peer,
                                                 std::optional<std::string> database);

 private:
  login::RuleFiles& files_;
  const login::RuleCheck::FindRole find_role_;
};

}  // namespace steno::console
