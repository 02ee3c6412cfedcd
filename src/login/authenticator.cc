#include "login/authenticator.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "absl/strings/escaping.h"
#include "base/status_macros.h"
#include "login/rule_files.h"
#include "sql/types/errors.h"

namespace steno::login {
namespace {

constexpr std::string_view kByCertificate = "certificate";

Task<void> PauseLogin(int64_t pause_ns, std::function<bool()> ends_early) {
  constexpr int64_t kStepNs = 100'000'000;
  for (; pause_ns > 0 && !ends_early(); pause_ns -= kStepNs) {
    co_await Sleep(std::min(pause_ns, kStepNs));
  }
}

}  // namespace

std::string SystemUserOf(const Decision& decision, const Client& client) {
  if (decision.method == Decision().method) return "";
  if (decision.method == kByCertificate && client.certificate.has_value()) {
    return "cert:CN=" + client.certificate->name;
  }
  return fmt::format("{}:{}", decision.method,
                     decision.identity.empty() ? client.user : decision.identity);
}

RuleCheck::FindRole Authenticator::RoleFinder(const Attempt& attempt) {
  if (attempt.find_role) return attempt.find_role;
  return [this](std::string user) { return sessions_.FindSecret(std::move(user)); };
}

Task<bool> Authenticator::HasRuleFor(Attempt attempt) {
  std::shared_ptr<const RuleSet> current = rules_.Current();
  if (current == nullptr) co_return true;
  RuleCheck check(std::move(current), attempt.client, RoleFinder(attempt));
  const auto rules = co_await check.FindRules(attempt.database);
  co_return rules.has_value();
}

Task<Decision> Authenticator::Authenticate(Attempt attempt, Dialogue* dialogue) {
  const Client& client = attempt.client;
  std::shared_ptr<const RuleSet> current = rules_.Current();
  if (current == nullptr) {
    if (client.certificate.has_value()) co_return co_await CheckOwnCertificate(&attempt);
    co_return co_await CheckPassword(&attempt, dialogue);
  }
  RuleCheck check(std::move(current), client, RoleFinder(attempt));
  auto rules = co_await check.FindRules(attempt.database);
  if (!rules.has_value()) co_return Decision{rules.error()};
  // There are several only without a database. A token must not count as a wrong password.
  std::ranges::stable_partition(*rules, &auth::HbaRule::takes_token);
  const std::string why = "the login rules demand another authentication method";
  Decision decision{Denial{sql::errors::Make(sql::sqlstate::kInvalidAuthorization, why), why}};
  for (const auth::HbaRule* const rule : *rules) {
    if (!dialogue->Offers(*rule)) continue;
    decision = co_await Follow(rule, &check, &attempt, dialogue);
    if (!decision.denial.has_value() || rule->method == auth::HbaMethod::kPassword) break;
  }
  co_return decision;
}

Task<Decision> Authenticator::Follow(const auth::HbaRule* rule, RuleCheck* check,
                                     const Attempt* attempt, Dialogue* dialogue) {
  const Client* const client = &attempt->client;
  const bool by_certificate = rule->method == auth::HbaMethod::kCertificate;
  const std::string_view method = by_certificate ? kByCertificate : NameOf(rule->method);
  const auto certified = co_await check->CheckCertificate(rule);
  if (!certified.has_value()) co_return Decision{certified.error(), method};
  if (by_certificate) {
    CHECK(client->certificate.has_value());
    co_return Decision{.method = method, .identity = client->certificate->name};
  }
  if (!rule->takes_token()) {
    CHECK(rule->method == auth::HbaMethod::kPassword);
    co_return co_await CheckPassword(attempt, dialogue);
  }
  // Tokens cannot be guessed, so failures are not throttled.
  auto token = co_await dialogue->AskToken(rule);
  if (!token.has_value()) co_return Decision{token.error(), method};
  auto identity = co_await check->CheckToken(rule, *std::move(token));
  if (!identity.has_value()) co_return Decision{identity.error(), method};
  co_return Decision{.method = method, .identity = *std::move(identity)};
}

Task<Decision> Authenticator::CheckOwnCertificate(const Attempt* attempt) {
  const std::string& user = attempt->client.user;
  const auth::Certificate certificate = attempt->client.certificate.value_or(auth::Certificate());
  sql::SqlError refused = CertificateRefused(user);
  if (certificate.name != user) {
    Denial denial{
        std::move(refused).WithDetail(
            fmt::format("The certificate is that of \"{}\".", certificate.name)),
        fmt::format("the certificate is that of \"{}\"", absl::CEscape(certificate.name))};
    co_return Decision{std::move(denial), kByCertificate};
  }
  if (certificate.is_of_cluster) co_return Decision{.method = kByCertificate};
  const RuleCheck::FindRole find_role = RoleFinder(*attempt);
  const sql::SqlResult<sql::LoginSecret> role = co_await find_role(user);
  if (!role.has_value()) {
    co_return Decision{Denial{role.error(), role.error().message}, kByCertificate};
  }
  if (!role->reaches_superuser) co_return Decision{.method = kByCertificate};
  co_return Decision{
      Denial{std::move(refused), "client-ca.crt vouches for a superuser only through --ident-file"},
      kByCertificate};
}

Task<Decision> Authenticator::CheckPassword(const Attempt* attempt, Dialogue* dialogue) {
  const std::string_view method = NameOf(auth::HbaMethod::kPassword);
  if (dialogue->has_proved_password()) co_return Decision{.method = method};
  auto verifier = co_await ProvePassword(attempt, dialogue);
  if (!verifier.has_value()) co_return Decision{verifier.error(), method};
  co_return Decision{.method = method, .verifier = *std::move(verifier)};
}

Task<Result<int64_t, Denial>> Authenticator::AwaitCheck(std::string who, std::string verifier,
                                                        const Dialogue* dialogue) {
  const int64_t began_ns = clock_.MonotonicNs();
  auth::Brake::Pause pause;
  {
    absl::MutexLock lock(&mu_);
    pause = brake_.Enter(who, began_ns);
  }
  const std::function<bool()> is_released = [&] {
    absl::MutexLock lock(&mu_);
    return dialogue->is_stopping() || brake_.HasSucceededSince(who, began_ns);
  };
  co_await PauseLogin(pause.before_check_ns, is_released);
  // A waiter reserves no turn, so nothing delays the clients that come after a flood has ended.
  constexpr int64_t kRetryNs = 50'000'000;
  constexpr int64_t kWaitNsMax = 30'000'000'000;
  for (bool is_known = true; is_known && clock_.MonotonicNs() - began_ns < kWaitNsMax;) {
    if (dialogue->is_stopping()) {
      co_return Denial{sql::errors::Make(sql::sqlstate::kCannotConnectNow,
                                         "the database system is shutting down"),
                       ""};
    }
    {
      absl::MutexLock lock(&mu_);
      if (brake_.TryCheck(who, verifier, clock_.MonotonicNs())) co_return pause.before_refusal_ns;
      is_known = brake_.IsKnown(who);
    }
    if (is_known) co_await Sleep(kRetryNs);
  }
  co_await PauseLogin(pause.before_refusal_ns, [dialogue] { return dialogue->is_stopping(); });
  co_return Denial{sql::errors::Make(sql::sqlstate::kCannotConnectNow,
                                     "too many failed logins for this role from this address")
                       .WithHint("The password was not checked. Try again, or have it set again."),
                   "the address has sent too many wrong passwords"};
}

bool Authenticator::IsOfEmptyPassword(const std::string& verifier) {
  constexpr size_t kRememberedMax = 10'000;
  std::string digest = auth::Sha256(verifier);
  {
    absl::MutexLock lock(&mu_);
    if (nonempty_.contains(digest)) return false;
  }
  if (auth::IsEmptyPassword(verifier)) return true;
  absl::MutexLock lock(&mu_);
  if (nonempty_.size() == kRememberedMax) nonempty_.clear();
  nonempty_.insert(std::move(digest));
  return false;
}

Task<Result<std::string, Denial>> Authenticator::ProvePassword(const Attempt* attempt,
                                                               Dialogue* dialogue) {
  CO_RETURN_IF_ERROR(co_await dialogue->BeginPassword());
  const Client* const client = &attempt->client;
  const RuleCheck::FindRole find_role = RoleFinder(*attempt);
  const sql::SqlResult<sql::LoginSecret> secret = co_await find_role(client->user);
  if (!secret.has_value()) co_return Denial{secret.error(), secret.error().message};
  const std::optional<auth::Verifier> verifier = auth::ParseVerifier(secret->verifier);
  if (!verifier.has_value()) {
    co_return Denial{sql::errors::DataCorrupted("the role's password cannot be read"),
                     "the verifier is corrupt"};
  }
  const bool accepts = secret->why_not.empty();
  CO_RETURN_IF_ERROR(co_await dialogue->AskPassword(*verifier, accepts));
  const std::string who = client->peer.substr(0, client->peer.rfind(':')) + " " + client->user;
  CO_ASSIGN_OR_RETURN(const int64_t pause_ns, co_await AwaitCheck(who, verifier->salt, dialogue));
  CO_ASSIGN_OR_RETURN(const bool matches, co_await dialogue->CheckPassword());
  const bool is_right = matches && accepts && !IsOfEmptyPassword(secret->verifier);
  {
    absl::MutexLock lock(&mu_);
    if (is_right) {
      brake_.Succeed(who, clock_.MonotonicNs());
      co_return secret->verifier;
    }
    brake_.Fail(who, clock_.MonotonicNs());
  }
  co_await PauseLogin(pause_ns, [dialogue] { return dialogue->is_stopping(); });
  const char* const why = matches ? "the password is empty" : "the password is wrong";
  co_return Denial{sql::errors::Make(
                       sql::sqlstate::kInvalidPassword,
                       fmt::format("password authentication failed for user \"{}\"", client->user)),
                   accepts ? why : secret->why_not};
}

}  // namespace steno::login
