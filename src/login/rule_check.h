// RuleCheck: applies the login rules to one client, for Authenticator.
//
//   FindRules ─► reject, or no rule: refused
//            └─► CheckCertificate ─► the rule's method: nothing more, a password, or CheckToken
//
// It reads the catalog only if a rule depends on it, and refuses if that read fails. One coroutine
// uses it at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "auth/certificate.h"
#include "auth/rules/hba_file.h"
#include "base/result.h"
#include "runtime/task.h"
#include "sql/session/session.h"

namespace steno::login {

struct RuleSet;

struct Denial {
  sql::SqlError error;  // for the client
  std::string why;      // for the log: one line, without secrets; empty: it is no failed login
};

struct Client {
  std::string user;
  std::string peer;  // address and port
  std::optional<auth::Certificate> certificate = {};
};

class RuleCheck {
 public:
  using FindRole = std::function<Task<sql::SqlResult<sql::LoginSecret>>(std::string user)>;
  using Rules = std::vector<const auth::HbaRule*>;

  // REQUIRES: `rules` is not null.
  RuleCheck(std::shared_ptr<const RuleSet> rules, Client client, FindRole find_role)
      : rules_(std::move(rules)), client_(std::move(client)), find_role_(std::move(find_role)) {}

  // Returns the rule for the database; without one, the rules that may apply to any. The result is
  // not empty and has no `reject`. It lives as long as this object.
  Task<Result<Rules, Denial>> FindRules(std::optional<std::string> database);
  // Checks what the rule demands of the client's certificate, if anything.
  Task<Result<void, Denial>> CheckCertificate(const auth::HbaRule* rule);
  // Returns the identity in the token, if it may log in as the role. REQUIRES: takes_token().
  Task<Result<std::string, Denial>> CheckToken(const auth::HbaRule* rule, std::string token);

 private:
  using Question = std::function<auth::Verdict(const auth::RoleFacts* facts)>;
  // Asks again with the role's facts if the answer needs them.
  Task<Result<bool, Denial>> Decide(Question question);

  const std::shared_ptr<const RuleSet> rules_;
  const Client client_;
  const FindRole find_role_;
  std::optional<auth::RoleFacts> facts_;
};

sql::SqlError CertificateRefused(const std::string& user);
// The error for a missing or refused token. It does not say why.
sql::SqlError TokenRefused(auth::HbaMethod method, const std::string& user);

}  // namespace steno::login
