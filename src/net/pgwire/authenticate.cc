// Connection: who the client is.
//
//   a certificate ── of the user ──────────────────────► in
//   none ── SCRAM: the server asks, the client proves that it knows the password ──► in
//
// A refusal tells the client no more than that: whether there is such a role is for the log alone.
#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/escaping.h"
#include "auth/scram_server.h"
#include "net/pgwire/connection.h"
#include "sql/types/errors.h"

namespace steno::pgwire {
namespace {

using sql::errors::Make;
namespace sqlstate = sql::sqlstate;

// A client that is not known yet says no more; its proof takes 200.
constexpr int64_t kAnswerBytesMax = 4096;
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

bool Connection::Refuse(const sql::SqlError& error, std::string why) {
  login_.why_not = std::move(why);
  host_->NoteLogin(login_);
  Fatal(error);
  return false;
}

Task<std::optional<std::string>> Connection::ReadAnswer() {
  Received received;
  while (!channel_.TryNext(&received, kAnswerBytesMax)) {
    if (!co_await channel_.Fill()) co_return std::nullopt;
  }
  const auto* const frame = std::get_if<Frame>(&received);
  if (frame != nullptr && frame->type == 'p') co_return std::string(frame->body);
  Fatal(Make(sqlstate::kProtocolViolation, "expected the answer to a request for a password"));
  co_return std::nullopt;
}

Task<bool> Connection::Authenticate(std::string user) {
  login_.user = std::move(user);
  login_.method = "certificate";
  const tls::Stream* const stream = channel_.stream();
  if (stream == nullptr) {
    login_.method = "none";
    co_return Refuse(
        Make(sqlstate::kInvalidAuthorization, "the server takes encrypted connections only")
            .WithHint("Connect with sslmode=verify-full and sslrootcert=ca.crt."),
        "the connection is not encrypted");
  }
  const std::optional<std::string> name = stream->ClientName();
  if (!name.has_value()) {
    login_.method = "scram-sha-256";
    co_return co_await CheckPassword();
  }
  if (*name != login_.user) {
    co_return Refuse(
        Make(sqlstate::kInvalidAuthorization,
             fmt::format("certificate authentication failed for user \"{}\"", login_.user))
            .WithDetail(fmt::format("The certificate is that of \"{}\".", *name)),
        fmt::format("the certificate is that of \"{}\"", absl::CEscape(*name)));
  }
  co_return true;
}

Task<bool> Connection::CheckPassword() {
  const std::string channel = channel_.stream()->ServerEndPoint();
  std::vector<std::string_view> offered = {auth::kScramPlus, auth::kScram};
  if (channel.empty()) offered.erase(offered.begin());
  channel_.writer().AuthenticationSasl(offered);
  if (!co_await channel_.Flush()) co_return false;
  std::optional<std::string> answer = co_await ReadAnswer();
  // Who has no password at hand hangs up, and comes back with one.
  if (!answer.has_value()) co_return false;
  const auto begin = ParseSaslInitialResponse(*answer);
  const bool known = begin.has_value() && std::ranges::count(offered, begin->mechanism) > 0;
  if (!known) {
    const std::string why = begin.has_value() ? "client selected an invalid SASL authentication "
                                                "mechanism"
                                              : begin.error().message();
    co_return Refuse(Make(sqlstate::kProtocolViolation, why), why);
  }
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
  std::string first;
  if (begin->data.has_value()) {
    first = *begin->data;
  } else {
    channel_.writer().AuthenticationSaslContinue("");
    if (!co_await channel_.Flush()) co_return false;
    answer = co_await ReadAnswer();
    if (!answer.has_value()) co_return false;
    first = *answer;
  }
  const auth::ScramAnswer challenge = scram.First(first);
  if (const auto* refusal = std::get_if<auth::ScramRefusal>(&challenge)) {
    co_return Refuse(ErrorOf(*refusal, login_.user), refusal->message);
  }
  channel_.writer().AuthenticationSaslContinue(std::get<std::string>(challenge));
  if (!co_await channel_.Flush()) co_return false;
  co_return co_await CheckProof(&scram, *std::move(secret));
}

Task<bool> Connection::WaitForLoginTurn(std::string who) {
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

Task<bool> Connection::CheckProof(auth::ScramServer* scram, sql::LoginSecret secret) {
  const std::optional<std::string> proof = co_await ReadAnswer();
  if (!proof.has_value()) co_return false;
  const std::string who = AddressOf(login_.peer) + " " + login_.user;
  const bool has_turn = co_await WaitForLoginTurn(who);
  if (draining_.load()) {
    Fatal(Make(sqlstate::kCannotConnectNow, "the database system is shutting down"));
    co_return false;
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
