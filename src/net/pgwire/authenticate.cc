#include "net/pgwire/authenticate.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "auth/rules/oauth_bearer.h"
#include "base/check.h"
#include "sql/types/errors.h"

namespace steno::pgwire {
namespace {

using sql::errors::Make;
namespace sqlstate = sql::sqlstate;

// A client that is not known yet says no more; its proof takes 200.
constexpr int64_t kAnswerBytesMax = 4096;
constexpr int64_t kTokenAnswerBytesMax = auth::kTokenBytesMax;
constexpr size_t kNonceBytes = 18;
// Whoever waits for his turn looks so often whether the server stops.
constexpr int64_t kWaitStepNs = 100'000'000;
// Less than the time for a handshake.
constexpr int64_t kLoginWaitNsMax = 8'000'000'000;

// Without the port, which is another one each time.
std::string AddressOf(const std::string& peer) {
  return peer.substr(0, peer.rfind(':'));
}

sql::SqlError ErrorOf(const auth::ScramRefusal& refusal, const std::string& user) {
  using Kind = auth::ScramRefusal::Kind;
  switch (refusal.kind) {
    case Kind::kProof:
      return Make(sqlstate::kInvalidPassword,
                  fmt::format("password authentication failed for user \"{}\"", user));
    case Kind::kChannel:
      return Make(sqlstate::kInvalidAuthorization, refusal.message).WithDetail(refusal.detail);
    case Kind::kUnsupported:
      return Make(sqlstate::kFeatureNotSupported, refusal.message).WithDetail(refusal.detail);
    case Kind::kMalformed:
      break;
  }
  return Make(sqlstate::kProtocolViolation, refusal.message).WithDetail(refusal.detail);
}

}  // namespace

bool Authenticator::Fail(sql::SqlError error) {
  error_ = std::move(error);
  return false;
}

bool Authenticator::Refuse(sql::SqlError error, std::string why) {
  login_.why_not = std::move(why);
  return Fail(std::move(error));
}

Task<std::optional<std::string>> Authenticator::Exchange(int64_t bytes_max) {
  if (!co_await channel_.Flush()) co_return std::nullopt;
  Received received;
  while (!channel_.TryNext(&received, bytes_max)) {
    // A client without a password at hand disconnects, and comes back with one.
    if (!co_await channel_.Fill()) co_return std::nullopt;
  }
  const auto* const frame = std::get_if<Frame>(&received);
  if (frame != nullptr && frame->type == 'p') co_return std::string(frame->body);
  sql::SqlError error =
      Make(sqlstate::kProtocolViolation, "expected the answer to a request for a password");
  Fail(std::move(error).WithDetail(fmt::format("It may have up to {} bytes.", bytes_max)));
  co_return std::nullopt;
}

Task<std::optional<Authenticator::SaslBegin>> Authenticator::BeginSasl(
    std::vector<std::string_view> offered, int64_t bytes_max) {
  channel_.writer().AuthenticationSasl(offered);
  const std::optional<std::string> answer = co_await Exchange(bytes_max);
  if (!answer.has_value()) co_return std::nullopt;
  const auto begin = ParseSaslInitialResponse(*answer);
  if (!begin.has_value() || std::ranges::count(offered, begin->mechanism) == 0) {
    const std::string why = begin.has_value()
                                ? "client selected an invalid SASL authentication mechanism"
                                : begin.error().message();
    Refuse(Make(sqlstate::kProtocolViolation, why), why);
    co_return std::nullopt;
  }
  std::optional<std::string> message(begin->data);
  if (!message.has_value()) {
    channel_.writer().AuthenticationSaslContinue("");
    message = co_await Exchange(bytes_max);
    if (!message.has_value()) co_return std::nullopt;
  }
  co_return SaslBegin{std::string(begin->mechanism), *std::move(message)};
}

Task<bool> Authenticator::Run(std::string database) {
  const tls::Stream* const stream = channel_.stream();
  if (stream == nullptr) {
    co_return Refuse(
        Make(sqlstate::kInvalidAuthorization, "the server takes encrypted connections only")
            .WithHint("Connect with sslmode=verify-full and sslrootcert=ca.crt."),
        "the connection is not encrypted");
  }
  const std::optional<std::string> name = stream->ClientName();
  if (std::shared_ptr<const login::RuleSet> rules = host_->LoginRules()) {
    login::RuleCheck check(
        std::move(rules), {login_.user, login_.peer, name},
        [this](std::string user) { return host_->sessions()->FindSecret(std::move(user)); });
    co_return co_await FollowRules(&check, std::move(database));
  }
  if (!name.has_value()) co_return co_await CheckPassword();
  login_.method = "certificate";
  if (*name != login_.user) {
    co_return Refuse(
        Make(sqlstate::kInvalidAuthorization,
             fmt::format("certificate authentication failed for user \"{}\"", login_.user))
            .WithDetail(fmt::format("The certificate is that of \"{}\".", *name)),
        fmt::format("the certificate is that of \"{}\"", absl::CEscape(*name)));
  }
  co_return true;
}

Task<bool> Authenticator::FollowRules(login::RuleCheck* check, std::string database) {
  const auto rules = co_await check->FindRules(std::move(database));
  if (!rules.has_value()) co_return Refuse(rules.error().error, rules.error().why);
  const auth::HbaRule* const rule = rules->front();
  const bool by_certificate = rule->method == auth::HbaMethod::kCertificate;
  login_.method = by_certificate ? "certificate" : NameOf(rule->method);
  const auto certified = co_await check->CheckCertificate(rule);
  if (!certified.has_value()) co_return Refuse(certified.error().error, certified.error().why);
  if (by_certificate) {
    login_.identity = channel_.stream()->ClientName().value_or("");
    co_return true;
  }
  if (rule->method == auth::HbaMethod::kOAuth) co_return co_await CheckOAuth(check, rule);
  if (rule->method == auth::HbaMethod::kJwt) co_return co_await CheckJwt(check, rule);
  CHECK(rule->method == auth::HbaMethod::kPassword);
  co_return co_await CheckPassword();
}

// Tokens cannot be guessed, so failures are not throttled.
Task<bool> Authenticator::CheckOAuth(login::RuleCheck* check, const auth::HbaRule* rule) {
  std::vector<std::string_view> offered = {auth::kOAuthBearer};
  const auto begin = co_await BeginSasl(std::move(offered), kTokenAnswerBytesMax);
  if (!begin.has_value()) co_return false;
  const absl::StatusOr<std::string> token = auth::ParseBearerMessage(begin->message);
  if (!token.ok()) {
    const std::string why(token.status().message());
    co_return Refuse(
        Make(sqlstate::kProtocolViolation, "malformed OAUTHBEARER message").WithDetail(why), why);
  }
  if (token->empty()) {
    // libpq asks where to get a token, and comes back with one: this is no failed login.
    Fail(login::TokenRefused(rule->method, login_.user));
  } else if (const auto identity = co_await check->CheckToken(rule, *token)) {
    login_.identity = *identity;
    co_return true;
  } else {
    Refuse(identity.error().error, identity.error().why);
  }
  channel_.writer().AuthenticationSaslContinue(auth::BearerChallenge(rule->token));
  // The client acknowledges the challenge before it gets the error.
  co_await Exchange(kAnswerBytesMax);
  co_return false;
}

Task<bool> Authenticator::CheckJwt(login::RuleCheck* check, const auth::HbaRule* rule) {
  channel_.writer().AuthenticationCleartextPassword();
  std::optional<std::string> token = co_await Exchange(kTokenAnswerBytesMax);
  if (!token.has_value()) co_return false;
  if (!token->ends_with('\0')) {
    const std::string why = "invalid password packet size";
    co_return Refuse(Make(sqlstate::kProtocolViolation, why), why);
  }
  token->pop_back();
  const auto identity = co_await check->CheckToken(rule, *std::move(token));
  if (!identity.has_value()) co_return Refuse(identity.error().error, identity.error().why);
  login_.identity = *identity;
  co_return true;
}

Task<bool> Authenticator::CheckPassword() {
  login_.method = "scram-sha-256";
  const std::string channel = channel_.stream()->ServerEndPoint();
  std::vector<std::string_view> offered = {auth::kScramPlus, auth::kScram};
  if (channel.empty()) offered.erase(offered.begin());
  const auto begin = co_await BeginSasl(std::move(offered), kAnswerBytesMax);
  if (!begin.has_value()) co_return false;
  auto secret = co_await host_->sessions()->FindSecret(login_.user);
  if (!secret.has_value()) co_return Refuse(secret.error(), secret.error().message);
  const std::optional<auth::Verifier> verifier = auth::ParseVerifier(secret->verifier);
  if (!verifier.has_value()) {
    co_return Refuse(sql::errors::DataCorrupted("the role's password cannot be read"),
                     "the verifier is damaged");
  }
  auth::ScramServer scram({.verifier = *verifier,
                           .accepts = secret->why_not.empty(),
                           .nonce = absl::Base64Escape(auth::RandomBytes(kNonceBytes)),
                           .channel = channel,
                           .binds = begin->mechanism == auth::kScramPlus});
  const auth::ScramAnswer challenge = scram.First(begin->message);
  if (const auto* refusal = std::get_if<auth::ScramRefusal>(&challenge)) {
    co_return Refuse(ErrorOf(*refusal, login_.user), refusal->message);
  }
  channel_.writer().AuthenticationSaslContinue(std::get<std::string>(challenge));
  co_return co_await CheckProof(&scram, *std::move(secret));
}

Task<bool> Authenticator::WaitForLoginTurn(std::string who) {
  ConnectionHost::LoginTurn turn = host_->EnterLogin(who);
  for (int64_t waited_ns = 0; turn.wait_ns != 0;) {
    if (waited_ns >= kLoginWaitNsMax || draining_.load()) co_return false;
    const int64_t step_ns = std::min(turn.wait_ns.value_or(kWaitStepNs), kWaitStepNs);
    co_await Sleep(step_ns);
    waited_ns += step_ns;
    if (turn.wait_ns.has_value()) *turn.wait_ns -= step_ns;
    // Another attempt has had the right password.
    if (host_->LoginEpisode(who) != turn.episode) turn = host_->EnterLogin(who);
  }
  co_return true;
}

Task<bool> Authenticator::CheckProof(auth::ScramServer* scram, sql::LoginSecret secret) {
  const std::optional<std::string> proof = co_await Exchange(kAnswerBytesMax);
  if (!proof.has_value()) co_return false;
  const std::string who = AddressOf(login_.peer) + " " + login_.user;
  const bool has_turn = co_await WaitForLoginTurn(who);
  if (draining_.load()) {
    co_return Fail(Make(sqlstate::kCannotConnectNow, "the database system is shutting down"));
  }
  if (!has_turn) {
    co_return Refuse(
        Make(sqlstate::kCannotConnectNow,
             fmt::format("too many failed logins for user \"{}\" from this address", login_.user))
            .WithHint("The password was not checked. Try again in a few seconds."),
        "too many attempts wait already");
  }
  const auth::ScramAnswer end = scram->Final(*proof);
  const auto* const refusal = std::get_if<auth::ScramRefusal>(&end);
  host_->EndLogin(who, refusal == nullptr);
  if (refusal != nullptr) {
    const bool wrong = refusal->kind == auth::ScramRefusal::Kind::kProof;
    std::string why = wrong ? "the password is wrong" : refusal->message;
    if (wrong && !secret.why_not.empty()) why = secret.why_not;
    co_return Refuse(ErrorOf(*refusal, login_.user), std::move(why));
  }
  channel_.writer().AuthenticationSaslFinal(std::get<std::string>(end));
  co_return true;
}

}  // namespace steno::pgwire
