#include "console/login_guard.h"

#include <fmt/format.h>

#include "sql/types/errors.h"

namespace steno::console {
namespace {

// SQL clients hash their password themselves. For a browser, one of the node's threads does.
constexpr int kIterationsMax = 2'000'000;
constexpr size_t kSaltBytesMax = 1024;
// Checks with more than the default iterations, at a time.
constexpr size_t kCostlyChecksMax = 2;
constexpr int64_t kCostlyCheckPollNs = 20'000'000;

login::Denial DenyUnchecked(const std::string& why) {
  return {sql::errors::Make(sql::sqlstate::kCannotConnectNow, why), why};
}

}  // namespace

// Answers with the form's secret, or without one, with what the login was made with.
class LoginGuard::FormDialogue final : public login::Dialogue {
 public:
  FormDialogue(LoginGuard* guard, const Login* login, std::optional<std::string> secret)
      : guard_(*guard), login_(*login), secret_(std::move(secret)) {}

  bool Offers(const auth::HbaRule& rule) const override {
    if (rule.client_cert != auth::ClientCert::kNothing) return false;
    if (rule.takes_token()) return auth::LooksLikeToken(secret_.value_or(login_.bearer));
    return secret_.has_value() || has_proved_password();
  }
  Task<steno::Result<std::string, login::Denial>> AskToken(const auth::HbaRule* /*rule*/) override {
    co_return secret_.value_or(login_.bearer);
  }
  bool has_proved_password() const override { return !login_.verifier.empty(); }
  Task<steno::Result<void, login::Denial>> BeginPassword() override {
    if (!secret_.has_value()) co_return DenyUnchecked("the login was not made with a password");
    co_return steno::Result<void, login::Denial>();
  }
  Task<steno::Result<void, login::Denial>> AskPassword(auth::Verifier verifier,
                                                       bool /*accepts*/) override {
    verifier_ = std::move(verifier);
    co_return steno::Result<void, login::Denial>();
  }
  Task<steno::Result<bool, login::Denial>> CheckPassword() override {
    return guard_.Matches(login_.user, secret_.value_or(""), verifier_);
  }
  bool is_stopping() const override { return guard_.stopped_.load(); }

 private:
  LoginGuard& guard_;
  const Login& login_;
  const std::optional<std::string> secret_;
  auth::Verifier verifier_;
};

Task<login::Decision> LoginGuard::LogIn(Login* login, std::string secret, std::string peer) {
  if (authenticator_ == nullptr) co_return login::Decision();
  FormDialogue dialogue(this, login, secret);
  login::Attempt attempt{{login->user, std::move(peer)}, std::nullopt};
  // Other roles can see nothing without a quorum, so they may as well wait for it.
  if (login->user == auth::kAdministrator) attempt.find_role = find_role_;
  login::Decision decision = co_await authenticator_->Authenticate(std::move(attempt), &dialogue);
  if (decision.denial.has_value()) co_return decision;
  login->verifier = decision.verifier;
  if (decision.verifier.empty()) login->bearer = std::move(secret);
  co_return decision;
}

Task<login::Decision> LoginGuard::Check(const Login* login, std::string peer,
                                        std::string database) {
  if (authenticator_ == nullptr) co_return login::Decision();
  FormDialogue dialogue(this, login, std::nullopt);
  login::Attempt attempt{{login->user, std::move(peer)}, std::move(database), find_role_};
  co_return co_await authenticator_->Authenticate(std::move(attempt), &dialogue);
}

Task<bool> LoginGuard::AdmitsRoot(std::string peer) {
  if (authenticator_ == nullptr) co_return true;
  login::Attempt attempt{{auth::kAdministrator, std::move(peer)}, std::nullopt, find_role_};
  co_return co_await authenticator_->HasRuleFor(std::move(attempt));
}

bool LoginGuard::TryBeginCostlyCheck(const std::string& user) {
  absl::MutexLock lock(&mu_);
  return costly_checks_.size() < kCostlyChecksMax && costly_checks_.insert(user).second;
}

Task<steno::Result<bool, login::Denial>> LoginGuard::Matches(std::string user, std::string password,
                                                             auth::Verifier verifier) {
  if (verifier.iterations > kIterationsMax || verifier.salt.size() > kSaltBytesMax) {
    co_return DenyUnchecked(fmt::format(
        "The console cannot check a password with more than {} iterations or {} bytes of salt.",
        kIterationsMax, kSaltBytesMax));
  }
  // HMAC pads its key with zero bytes, so these would stand for the empty password.
  if (password.empty() || password.find('\0') != std::string::npos) co_return false;
  const bool is_costly = verifier.iterations > auth::kIterations;
  while (is_costly && !TryBeginCostlyCheck(user)) {
    if (stopped_.load()) co_return DenyUnchecked("the node is shutting down");
    co_await Sleep(kCostlyCheckPollNs);
  }
  const auth::Verifier made = auth::MakeVerifier(password, verifier.salt, verifier.iterations);
  if (is_costly) {
    absl::MutexLock lock(&mu_);
    costly_checks_.erase(user);
  }
  co_return auth::SameSecret(made.stored_key, verifier.stored_key);
}

}  // namespace steno::console
