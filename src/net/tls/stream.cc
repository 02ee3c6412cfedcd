#include "net/tls/stream.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/check.h"
#include "net/tcp/limits.h"
#include "net/tls/context_extras.h"
#include "net/tls/wire.h"
#include "net/tls/x509.h"

namespace steno::tls {
namespace {

// Encrypted at a time: some records, for one system call.
constexpr size_t kOutputBytesMax = size_t{64} << 10;
constexpr size_t kRecordBytes = SSL3_RT_MAX_PLAIN_LENGTH;

// Whether the last call has failed for want of bytes of the client. Unlike SSL_get_error this needs
// no queue of errors that was cleared before the call, which costs each record some hundred
// instructions.
bool WantsMore(const SSL* ssl) {
  return SSL_want(ssl) == SSL_READING;
}

int ShownNameIndex() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

// OpenSSL keeps nothing of a certificate that it refuses.
int NoteShownName(int is_valid, X509_STORE_CTX* check) {
  const auto* const ssl =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
  *static_cast<std::string*>(SSL_get_ex_data(ssl, ShownNameIndex())) =
      SoleCommonName(X509_STORE_CTX_get0_cert(check));
  return is_valid;
}

}  // namespace

Stream::Stream(std::shared_ptr<ssl_ctx_st> context, tcp::Socket* socket, Protocol protocol)
    : socket_(socket),
      wire_(std::make_unique<Wire>()),
      ssl_(SSL_new(context.get()), SSL_free) {  // keeps the context
  CHECK(ssl_ != nullptr);
  wire_->Connect(ssl_.get());
  CHECK(SSL_set_ex_data(ssl_.get(), ShownNameIndex(), &shown_name_) == 1);
  SSL_set_verify(ssl_.get(), SSL_get_verify_mode(ssl_.get()), NoteShownName);
  if (protocol == Protocol::kPostgres || protocol == Protocol::kNodes) return;
  const bool calls = protocol == Protocol::kCalls;
  SSL_set_verify(ssl_.get(),
                 calls ? SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT : SSL_VERIFY_NONE,
                 nullptr);
  SSL_set_app_data(ssl_.get(), const_cast<char*>(calls ? kHttp2Protocol : kHttpProtocol));
}

Stream::~Stream() = default;

Task<bool> Stream::Send() {
  std::string& output = wire_->output();
  if (output.empty()) co_return true;
  const bool sent = co_await socket_->Write(output);
  output.clear();
  co_return sent;
}

Task<ssize_t> Stream::Exchange() {
  if (!co_await Send()) co_return -1;
  const std::span<char> room = wire_->Room();
  const ssize_t n = co_await socket_->Read(room.data(), room.size());
  if (n > 0) wire_->Filled(static_cast<size_t>(n));
  co_return n;
}

Task<absl::Status> Stream::Accept(std::string received) {
  std::ranges::copy(received, wire_->Room(received.size()).begin());
  wire_->Filled(received.size());
  co_return co_await ShakeHands(SSL_accept);
}

Task<absl::Status> Stream::Connect() {
  co_return co_await ShakeHands(SSL_connect);
}

Task<absl::Status> Stream::ShakeHands(int (*step)(ssl_st*)) {
  while (true) {
    ERR_clear_error();  // the reason is that of the handshake
    if (step(ssl_.get()) == 1) break;
    if (!WantsMore(ssl_.get())) {
      std::string reason = TakeReason();
      if (const long verdict = SSL_get_verify_result(ssl_.get()); verdict != X509_V_OK) {
        reason.append(": ").append(X509_verify_cert_error_string(verdict));
      }
      absl::Status refusal = absl::UnauthenticatedError(reason);
      co_await Send();
      co_return refusal;
    }
    if (co_await Exchange() <= 0) co_return absl::UnavailableError("the client is gone");
  }
  if (!co_await Send()) co_return absl::UnavailableError("the client is gone");
  co_return absl::OkStatus();
}

std::optional<ssize_t> Stream::Decrypt(char* data, size_t size) {
  // Mostly the client has yet to say something, which OpenSSL need not be asked for.
  if (wire_->input().empty() && SSL_has_pending(ssl_.get()) == 0) return std::nullopt;
  size_t n = 0;
  if (SSL_read_ex(ssl_.get(), data, size, &n) == 1) return n;
  if (WantsMore(ssl_.get())) return std::nullopt;
  ERR_clear_error();
  return (SSL_get_shutdown(ssl_.get()) & SSL_RECEIVED_SHUTDOWN) != 0 ? 0 : -1;
}

bool Stream::Encrypt(std::string_view record) {
  for (size_t n = 0; !record.empty(); record.remove_prefix(n)) {
    if (SSL_write_ex(ssl_.get(), record.data(), record.size(), &n) == 1) continue;
    ERR_clear_error();
    return false;
  }
  return true;
}

Task<ssize_t> Stream::Read(char* data, size_t size) {
  while (true) {
    if (const std::optional<ssize_t> n = Decrypt(data, size)) co_return *n;
    // As Exchange, without a frame of its own: each statement comes this way.
    if (!wire_->output().empty() && !co_await Send()) co_return -1;
    const std::span<char> room = wire_->Room();
    const ssize_t got = co_await socket_->Read(room.data(), room.size());
    if (got <= 0) co_return got;
    wire_->Filled(static_cast<size_t>(got));
  }
}

Task<bool> Stream::Write(std::string_view bytes) {
  std::string& output = wire_->output();
  while (!bytes.empty()) {
    const std::string_view record = bytes.substr(0, kRecordBytes);
    if (!Encrypt(record)) co_return false;
    bytes.remove_prefix(record.size());
    if (output.size() < kOutputBytesMax && !bytes.empty()) continue;
    const bool sent = co_await socket_->Write(output);
    output.clear();
    if (!sent) co_return false;
  }
  co_return true;
}

ssize_t Stream::EncryptSome(const iovec* parts, size_t count) {
  std::string record;
  size_t encrypted = 0;
  const auto encrypt = [this, &encrypted](std::string_view bytes) {
    encrypted += bytes.size();
    return Encrypt(bytes);
  };
  for (size_t i = 0; i < count && encrypted < kOutputBytesMax; ++i) {
    std::string_view part(static_cast<const char*>(parts[i].iov_base), parts[i].iov_len);
    while (!part.empty() && encrypted < kOutputBytesMax) {
      // Small parts share a record; large ones need not be copied.
      const std::string_view piece = part.substr(0, kRecordBytes - record.size());
      part.remove_prefix(piece.size());
      if (piece.size() == kRecordBytes) {
        if (!encrypt(piece)) return -1;
        continue;
      }
      record += piece;
      if (record.size() < kRecordBytes) continue;
      if (!encrypt(record)) return -1;
      record.clear();
    }
  }
  if (!record.empty() && !encrypt(record)) return -1;
  return static_cast<ssize_t>(encrypted);
}

ssize_t Stream::SendSome(const iovec* parts, size_t count) {
  std::string& output = wire_->output();
  if (ahead_ == 0) {
    const ssize_t n = EncryptSome(parts, count);
    if (n <= 0) return n;
    ahead_ = static_cast<size_t>(n);
  }
  while (sent_ < output.size()) {
    const iovec rest{output.data() + sent_, output.size() - sent_};
    const ssize_t n = socket_->SendSome(&rest, 1);
    if (n <= 0) return n;
    sent_ += static_cast<size_t>(n);
  }
  output.clear();
  sent_ = 0;
  return static_cast<ssize_t>(std::exchange(ahead_, 0));
}

Task<void> Stream::Close() {
  SSL_shutdown(ssl_.get());
  ERR_clear_error();
  co_await Send();
}

std::optional<auth::Certificate> Stream::PeerCertificate() const {
  X509* const certificate = SSL_get0_peer_certificate(ssl_.get());
  STACK_OF(X509)* const chain = SSL_get0_verified_chain(ssl_.get());
  if (certificate == nullptr || sk_X509_num(chain) <= 0) return std::nullopt;
  const X509* const anchor = sk_X509_value(chain, sk_X509_num(chain) - 1);
  const auto is_anchor = [anchor](const OwnedCertificate& one) {
    return X509_cmp(one.get(), anchor) == 0;
  };
  const ContextExtras& extras = ExtrasOf(SSL_get_SSL_CTX(ssl_.get()));
  return HolderOf(certificate, std::ranges::any_of(extras.authorities, is_anchor));
}

std::optional<std::string> Stream::RefusedName() const {
  if (SSL_get_verify_result(ssl_.get()) == X509_V_OK) return std::nullopt;
  return shown_name_;
}

bool Stream::ProtocolAgreed() const {
  const unsigned char* protocol = nullptr;
  unsigned int size = 0;
  SSL_get0_alpn_selected(ssl_.get(), &protocol, &size);
  return size > 0;
}

std::string Stream::ServerEndPoint() const {
  X509* const certificate = SSL_get_certificate(ssl_.get());
  int digest = NID_undef;
  const bool known = certificate != nullptr &&
                     X509_get_signature_info(certificate, &digest, nullptr, nullptr, nullptr) == 1;
  if (!known || digest == NID_undef) return "";
  if (digest == NID_md5 || digest == NID_sha1) digest = NID_sha256;
  const EVP_MD* const method = EVP_get_digestbynid(digest);
  unsigned char bytes[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  if (method == nullptr || X509_digest(certificate, method, bytes, &size) != 1) return "";
  return {reinterpret_cast<const char*>(bytes), size};
}

std::string_view Stream::version() const {
  return SSL_get_version(ssl_.get());
}

std::string_view Stream::cipher() const {
  return SSL_get_cipher_name(ssl_.get());
}

int Stream::cipher_bits() const {
  return SSL_get_cipher_bits(ssl_.get(), nullptr);
}

void Stream::Shrink() {
  wire_->Shrink();
}

}  // namespace steno::tls
