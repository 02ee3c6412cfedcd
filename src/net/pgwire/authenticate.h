// Authenticator: finds out whether a client is the role that it names.
//
//   no --hba-file ── a certificate, which must be the role's; otherwise a password
//   --hba-file ───── the method of the first rule that matches (login/rule_check.h)
//
// The client is not told why it is refused: whether a role exists is for the log alone.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/scram_server.h"
#include "login/rule_check.h"
#include "net/pgwire/connection.h"

namespace steno::pgwire {

class Authenticator {
 public:
  // All outlive it. It fills in the method, identity and reason of `login`.
  Authenticator(ConnectionHost* host, Channel* channel, Login* login,
                const std::atomic<bool>* draining)
      : host_(host), channel_(*channel), login_(*login), draining_(*draining) {}

  // Returns false if the client must be disconnected.
  Task<bool> Run(std::string database);
  // What to tell the client then, unless it has left.
  const std::optional<sql::SqlError>& error() const { return error_; }

 private:
  struct SaslBegin {
    std::string mechanism;
    std::string message;
  };

  Task<bool> FollowRules(login::RuleCheck* check, std::string database);
  Task<bool> CheckPassword();
  // Returns false if the password of `who` may not be checked in time.
  Task<bool> WaitForLoginTurn(std::string who);
  Task<bool> CheckProof(auth::ScramServer* scram, sql::LoginSecret secret);
  Task<bool> CheckOAuth(login::RuleCheck* check, const auth::HbaRule* rule);
  Task<bool> CheckJwt(login::RuleCheck* check, const auth::HbaRule* rule);

  // Offers the mechanisms, and returns the client's choice with its first message.
  Task<std::optional<SaslBegin>> BeginSasl(std::vector<std::string_view> offered,
                                           int64_t bytes_max);
  // Sends what was written, and returns the client's answer.
  Task<std::optional<std::string>> Exchange(int64_t bytes_max);
  // Both return false. A refusal is logged and counted as a failed login.
  bool Fail(sql::SqlError error);
  bool Refuse(sql::SqlError error, std::string why);

  ConnectionHost* const host_;
  Channel& channel_;
  Login& login_;
  const std::atomic<bool>& draining_;
  std::optional<sql::SqlError> error_;
};

}  // namespace steno::pgwire
