#include "net/pgwire/login_dialogue.h"

#include <fmt/format.h>

#include <algorithm>

#include "absl/strings/escaping.h"
#include "auth/rules/oauth_bearer.h"
#include "auth/scram_server.h"
#include "base/status_macros.h"
#include "sql/types/errors.h"

namespace steno::pgwire {
namespace {

using login::Denial;
using sql::errors::Make;
namespace sqlstate = sql::sqlstate;

// A client that is not known yet says no more; its proof takes 200.
constexpr int64_t kAnswerBytesMax = 4096;
constexpr int64_t kTokenAnswerBytesMax = auth::kTokenBytesMax;
constexpr size_t kNonceBytes = 18;

Denial DenialOf(const auth::ScramRefusal& refusal) {
  using Kind = auth::ScramRefusal::Kind;
  const char* state = sqlstate::kProtocolViolation;
  if (refusal.kind == Kind::kChannel) state = sqlstate::kInvalidAuthorization;
  if (refusal.kind == Kind::kUnsupported) state = sqlstate::kFeatureNotSupported;
  return {Make(state, refusal.message).WithDetail(refusal.detail), refusal.message};
}

Denial DenyMessage(const std::string& why) {
  return {Make(sqlstate::kProtocolViolation, why), why};
}

}  // namespace

Denial LoginDialogue::NoteLeft() {
  has_left_ = true;
  return {Make(sqlstate::kProtocolViolation, "the client has left"), ""};
}

Task<Result<std::string, Denial>> LoginDialogue::Exchange(int64_t bytes_max) {
  if (!co_await channel_.Flush()) co_return NoteLeft();
  Received received;
  while (!channel_.TryNext(&received, bytes_max)) {
    // A client without a password at hand disconnects, and comes back with one.
    if (!co_await channel_.Fill()) co_return NoteLeft();
  }
  const auto* const frame = std::get_if<Frame>(&received);
  if (frame != nullptr && frame->type == 'p') co_return std::string(frame->body);
  co_return Denial{
      Make(sqlstate::kProtocolViolation, "expected the answer to a request for a password")
          .WithDetail(fmt::format("It may have up to {} bytes.", bytes_max)),
      ""};
}

Task<Result<void, Denial>> LoginDialogue::BeginSasl(std::vector<std::string_view> offered,
                                                    int64_t bytes_max) {
  channel_.writer().AuthenticationSasl(offered);
  CO_ASSIGN_OR_RETURN(const std::string answer, co_await Exchange(bytes_max));
  const auto begin = ParseSaslInitialResponse(answer);
  if (!begin.has_value()) co_return DenyMessage(begin.error().message());
  if (std::ranges::count(offered, begin->mechanism) == 0) {
    co_return DenyMessage("client selected an invalid SASL authentication mechanism");
  }
  mechanism_ = begin->mechanism;
  if (begin->data.has_value()) {
    first_message_ = *begin->data;
  } else {
    channel_.writer().AuthenticationSaslContinue("");
    CO_ASSIGN_OR_RETURN(first_message_, co_await Exchange(bytes_max));
  }
  co_return Result<void, Denial>();
}

Task<Result<std::string, Denial>> LoginDialogue::AskToken(const auth::HbaRule* rule) {
  if (rule->method == auth::HbaMethod::kJwt) {
    channel_.writer().AuthenticationCleartextPassword();
    CO_ASSIGN_OR_RETURN(std::string password, co_await Exchange(kTokenAnswerBytesMax));
    if (!password.ends_with('\0')) co_return DenyMessage("invalid password packet size");
    password.pop_back();
    co_return password;
  }
  std::vector<std::string_view> offered = {auth::kOAuthBearer};
  CO_RETURN_IF_ERROR(co_await BeginSasl(std::move(offered), kTokenAnswerBytesMax));
  const absl::StatusOr<std::string> token = auth::ParseBearerMessage(first_message_);
  if (!token.ok()) {
    const std::string why(token.status().message());
    co_return Denial{
        Make(sqlstate::kProtocolViolation, "malformed OAUTHBEARER message").WithDetail(why), why};
  }
  bearer_challenge_ = auth::BearerChallenge(rule->token);
  // libpq asks where to get a token, and comes back with one: this is no failed login.
  if (token->empty()) co_return Denial{login::TokenRefused(rule->method, user_), ""};
  co_return *token;
}

Task<bool> LoginDialogue::PrepareRefusal() {
  if (!bearer_challenge_.empty()) {
    channel_.writer().AuthenticationSaslContinue(bearer_challenge_);
    // The client acknowledges the challenge before it gets the error. Any answer will do.
    (void)co_await Exchange(kAnswerBytesMax);
  }
  co_return !has_left_;
}

Task<Result<void, Denial>> LoginDialogue::BeginPassword() {
  std::vector<std::string_view> offered = {auth::kScramPlus, auth::kScram};
  if (channel_.stream()->ServerEndPoint().empty()) offered.erase(offered.begin());
  return BeginSasl(std::move(offered), kAnswerBytesMax);
}

Task<Result<void, Denial>> LoginDialogue::AskPassword(auth::Verifier verifier, bool accepts) {
  auth::ScramServer scram({.verifier = std::move(verifier),
                           .accepts = accepts,
                           .nonce = absl::Base64Escape(auth::RandomBytes(kNonceBytes)),
                           .channel = channel_.stream()->ServerEndPoint(),
                           .binds = mechanism_ == auth::kScramPlus});
  const auth::ScramAnswer challenge = scram.First(first_message_);
  if (const auto* refusal = std::get_if<auth::ScramRefusal>(&challenge)) {
    co_return DenialOf(*refusal);
  }
  channel_.writer().AuthenticationSaslContinue(std::get<std::string>(challenge));
  CO_ASSIGN_OR_RETURN(const std::string proof, co_await Exchange(kAnswerBytesMax));
  const auth::ScramAnswer end = scram.Final(proof);
  if (const auto* refusal = std::get_if<auth::ScramRefusal>(&end)) {
    if (refusal->kind != auth::ScramRefusal::Kind::kProof) co_return DenialOf(*refusal);
  } else {
    last_message_ = std::get<std::string>(end);
  }
  co_return Result<void, Denial>();
}

Task<Result<bool, Denial>> LoginDialogue::CheckPassword() {
  if (!last_message_.has_value()) co_return false;
  channel_.writer().AuthenticationSaslFinal(*last_message_);
  co_return true;
}

}  // namespace steno::pgwire
