// LoginDialogue: obtains a token, or the proof of a password, by PostgreSQL's protocol.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "login/authenticator.h"
#include "net/pgwire/channel.h"

namespace steno::pgwire {

class LoginDialogue final : public login::Dialogue {
 public:
  // The pointers outlive it. REQUIRES: the channel is encrypted.
  LoginDialogue(Channel* channel, std::string user, const std::atomic<bool>* draining)
      : channel_(*channel), user_(std::move(user)), draining_(*draining) {}

  Task<Result<std::string, login::Denial>> AskToken(const auth::HbaRule* rule) override;
  Task<Result<void, login::Denial>> BeginPassword() override;
  Task<Result<void, login::Denial>> AskPassword(auth::Verifier verifier, bool accepts) override;
  Task<Result<bool, login::Denial>> CheckPassword() override;
  bool is_stopping() const override { return draining_.load(); }

  // Sends what must precede the error of a denial. Returns false if the client has left.
  Task<bool> PrepareRefusal();

 private:
  // Offers the mechanisms, and keeps the client's choice with its first message.
  Task<Result<void, login::Denial>> BeginSasl(std::vector<std::string_view> offered,
                                              int64_t bytes_max);
  // Sends what was written, and returns the client's answer.
  Task<Result<std::string, login::Denial>> Exchange(int64_t bytes_max);
  login::Denial NoteLeft();

  Channel& channel_;
  const std::string user_;
  const std::atomic<bool>& draining_;
  std::string mechanism_;
  std::string first_message_;
  std::optional<std::string> last_message_;  // of SCRAM, if the proof is right
  std::string bearer_challenge_;             // tells a refused client where to get a token
  bool has_left_ = false;
};

}  // namespace steno::pgwire
