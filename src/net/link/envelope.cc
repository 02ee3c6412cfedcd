#include "net/link/envelope.h"

#include <utility>

#include "base/status_macros.h"
#include "net/link/frame.h"

namespace steno::link {
namespace {

constexpr size_t kEnvelopeReadBytes = 1024;

Task<bool> HearsWord(tcp::Socket* socket) {
  std::string word(kEncryptionWord.size(), '\0');
  for (size_t held = 0; held < word.size();) {
    const ssize_t n = co_await socket->Read(word.data() + held, word.size() - held);
    if (n <= 0) co_return false;
    held += static_cast<size_t>(n);
  }
  co_return word == kEncryptionWord;
}

absl::Status CheckIsNode(const tls::Stream& stream) {
  const auth::Certificate peer = stream.PeerCertificate().value_or(auth::Certificate());
  if (auth::CheckRank(peer, auth::Rank::kNode).ok()) return absl::OkStatus();
  return absl::UnauthenticatedError("it has no node's certificate");
}

std::shared_ptr<tls::Stream> NewStream(tls::Credentials* credentials, tcp::Socket* socket) {
  return std::make_shared<tls::Stream>(credentials->CurrentForNodes(), socket,
                                       tls::Stream::Protocol::kNodes);
}

}  // namespace

Task<absl::StatusOr<std::shared_ptr<tls::Stream>>> AskForEncryption(tls::Credentials* credentials,
                                                                    tcp::Socket* socket) {
  co_await socket->Write(kEncryptionWord);
  if (!co_await HearsWord(socket)) co_return nullptr;
  std::shared_ptr<tls::Stream> stream = NewStream(credentials, socket);
  CO_RETURN_IF_ERROR(co_await stream->Connect());
  CO_RETURN_IF_ERROR(CheckIsNode(*stream));
  co_return stream;
}

Task<absl::StatusOr<std::shared_ptr<tls::Stream>>> AgreeToEncryption(tls::Credentials* credentials,
                                                                     tcp::Socket* socket) {
  if (!co_await HearsWord(socket)) co_return nullptr;
  if (!co_await socket->Write(kEncryptionWord)) co_return nullptr;
  std::shared_ptr<tls::Stream> stream = NewStream(credentials, socket);
  CO_RETURN_IF_ERROR(co_await stream->Accept(""));
  CO_RETURN_IF_ERROR(CheckIsNode(*stream));
  co_return stream;
}

Task<std::optional<std::string>> ReadBody(tcp::Socket* socket, tls::Stream* stream) {
  std::string input;
  std::string_view body;
  for (;;) {
    const Found found = FindBody(input, &body);
    if (found == Found::kBody) co_return std::string(body);
    if (found == Found::kGarbage) co_return std::nullopt;
    const size_t held = input.size();
    input.resize(held + kEnvelopeReadBytes);
    char* const room = input.data() + held;
    const ssize_t n = stream == nullptr ? co_await socket->Read(room, kEnvelopeReadBytes)
                                        : co_await stream->Read(room, kEnvelopeReadBytes);
    if (n <= 0) co_return std::nullopt;
    input.resize(held + static_cast<size_t>(n));
  }
}

}  // namespace steno::link
