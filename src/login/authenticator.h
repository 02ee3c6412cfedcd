// Authenticator: decides whether a client is the role that it names, for the SQL port and the
// console. A listener only supplies a Dialogue, which obtains a password or a token from its
// client. Ports that admit only nodes and root need no more than auth::CheckRank.
//
//   no --hba-file ── a certificate, which must be the role's; otherwise a password
//   --hba-file ───── the method of the rule that matches (login/rule_check.h)
//
// A client is not told whether a role exists. Thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "auth/brake.h"
#include "auth/verifier.h"
#include "login/rule_check.h"
#include "runtime/clock.h"

namespace steno::login {

class RuleFiles;

class Dialogue {
 public:
  virtual ~Dialogue() = default;
  // Whether the client may be able to meet the rule.
  virtual bool Offers(const auth::HbaRule& /*rule*/) const { return true; }
  virtual Task<Result<std::string, Denial>> AskToken(const auth::HbaRule* rule) = 0;
  // Whether the password was checked when the login began, and the listener watches it since.
  virtual bool has_proved_password() const { return false; }
  // Runs before the role is read, because many clients leave here to ask their user.
  virtual Task<Result<void, Denial>> BeginPassword() { co_return Result<void, Denial>(); }
  // Obtains the password or its proof, and tells the client nothing of the result. If not
  // `accepts`, no password is right, but the steps are the same.
  virtual Task<Result<void, Denial>> AskPassword(auth::Verifier verifier, bool accepts) = 0;
  // Returns whether that password is right.
  virtual Task<Result<bool, Denial>> CheckPassword() = 0;
  // Ends a pause early.
  virtual bool is_stopping() const { return false; }
};

struct Attempt {
  Client client;
  std::optional<std::string> database;  // none: any
  // Reads a role for the rules and the password. Empty: from the catalog, which needs a quorum.
  RuleCheck::FindRole find_role = nullptr;
};

struct Decision {
  std::optional<Denial> denial = {};  // none: the client is admitted
  std::string_view method = "none";   // the last one that was tried
  std::string identity = {};          // in the token or certificate that a rule has accepted
  std::string verifier = {};          // that the password was right for
};

// Returns the value of system_user for an admitted client.
std::string SystemUserOf(const Decision& decision, const Client& client);

class Authenticator {
 public:
  // All outlive it.
  Authenticator(RuleFiles* rules, sql::SessionFactory* sessions, const Clock* clock)
      : rules_(*rules), sessions_(*sessions), clock_(*clock) {}

  Task<Decision> Authenticate(Attempt attempt, Dialogue* dialogue);
  // Whether any rule for the role and address is not `reject`. True without rules.
  Task<bool> HasRuleFor(Attempt attempt);

 private:
  RuleCheck::FindRole RoleFinder(const Attempt& attempt);
  Task<Decision> Follow(const auth::HbaRule* rule, RuleCheck* check, const Attempt* attempt,
                        Dialogue* dialogue);
  Task<Decision> CheckOwnCertificate(const Attempt* attempt);
  Task<Decision> CheckPassword(const Attempt* attempt, Dialogue* dialogue);
  // Returns the role's verifier.
  Task<Result<std::string, Denial>> ProvePassword(const Attempt* attempt, Dialogue* dialogue)
      ABSL_LOCKS_EXCLUDED(mu_);
  // Waits until the brake allows a check. Returns the pause before a refusal.
  Task<Result<int64_t, Denial>> AwaitCheck(std::string who, std::string verifier,
                                           const Dialogue* dialogue) ABSL_LOCKS_EXCLUDED(mu_);
  // Releases before 0.6 have stored verifiers of the empty password.
  bool IsOfEmptyPassword(const std::string& verifier) ABSL_LOCKS_EXCLUDED(mu_);

  RuleFiles& rules_;
  sql::SessionFactory& sessions_;
  const Clock& clock_;
  absl::Mutex mu_;
  auth::Brake brake_ ABSL_GUARDED_BY(mu_);
  std::set<std::string> nonempty_ ABSL_GUARDED_BY(mu_);  // digests of verifiers that were checked
};

}  // namespace steno::login
