// LoginGuard: presents the console's clients to login::Authenticator. A browser keeps a login while
// its address, the rules and the database of a page change, so each request and each session is
// checked again. Browsers are not asked for certificates, so a rule that needs one admits none.
// Thread-safe.
#pragma once

#include <atomic>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "console/logins.h"
#include "login/authenticator.h"

namespace steno::console {

class LoginGuard {
 public:
  // `authenticator` outlives it. Null: the node is insecure, and admits everybody.
  LoginGuard(login::Authenticator* authenticator, login::RuleCheck::FindRole find_role)
      : authenticator_(authenticator), find_role_(std::move(find_role)) {}

  // Checks a password or token for any database, and records in `login` what has admitted it.
  Task<login::Decision> LogIn(Login* login, std::string secret, std::string peer);
  // Checks that the rule for the database accepts what the login was made with.
  Task<login::Decision> Check(const Login* login, std::string peer, std::string database);
  // Whether the rules leave root any method at this address.
  Task<bool> AdmitsRoot(std::string peer);
  // Ends the logins that wait.
  void Stop() { stopped_.store(true); }

 private:
  class FormDialogue;

  Task<steno::Result<bool, login::Denial>> Matches(std::string user, std::string password,
                                                   auth::Verifier verifier)
      ABSL_LOCKS_EXCLUDED(mu_);
  bool TryBeginCostlyCheck(const std::string& user) ABSL_LOCKS_EXCLUDED(mu_);

  login::Authenticator* const authenticator_;
  const login::RuleCheck::FindRole find_role_;
  std::atomic<bool> stopped_ = false;
  absl::Mutex mu_;
  std::set<std::string> costly_checks_ ABSL_GUARDED_BY(mu_);  // by role
};

}  // namespace steno::console
