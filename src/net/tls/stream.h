// Stream: a client's connection, encrypted: what the socket carries is TLS, what is read and
// written here is not.
//
//   Stream stream(credentials.Current(), socket);
//   CO_RETURN_IF_ERROR(co_await stream.Accept(""));
//   ssize_t n = co_await stream.Read(buffer, size);
//   bool sent = co_await stream.Write(bytes);
//
// Between nodes one side only writes, by SendSome, and the other only reads, once both have shaken
// hands. One coroutine uses it. What others may do to the socket, such as ShutdownReads, does here
// what it does there: the client's side ends, and writing goes on.
#pragma once

#include <sys/types.h>
#include <sys/uio.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "auth/certificate.h"
#include "net/tcp/socket.h"
#include "runtime/task.h"

struct ssl_st;  // OpenSSL's SSL
struct ssl_ctx_st;

namespace steno::tls {

class Wire;

class Stream {
 public:
  // What clients are to mean, if they say so. Browsers are not asked for certificates; who calls
  // over HTTP/2 has to have one.
  enum class Protocol { kPostgres, kHttp, kCalls, kNodes };
  // `socket` outlives the stream.
  Stream(std::shared_ptr<ssl_ctx_st> context, tcp::Socket* socket,
         Protocol protocol = Protocol::kPostgres);
  ~Stream();
  Stream(const Stream&) = delete;

  // Shakes hands with a client that has said `received` already. Unavailable if it went away;
  // Unauthenticated says what the two could not agree on, after the client was told. Once.
  Task<absl::Status> Accept(std::string received);
  // The same with a server. Once, in place of Accept.
  Task<absl::Status> Connect();
  // As Socket::Read. REQUIRES for all below: Accept succeeded.
  Task<ssize_t> Read(char* data, size_t size);
  // As Socket::Write.
  Task<bool> Write(std::string_view bytes);
  // As Socket::SendSome. After a 0 the same bytes have to be given again, before others.
  ssize_t SendSome(const iovec* parts, size_t count);
  // Tells the client that nothing follows.
  Task<void> Close();

  // None if the other end has shown no certificate.
  std::optional<auth::Certificate> PeerCertificate() const;
  // After a failed handshake: the name in the peer's certificate, if that was the reason.
  std::optional<std::string> RefusedName() const;
  // Whether the client has said that it means PostgreSQL's protocol.
  bool ProtocolAgreed() const;
  // What a client's proof binds to (RFC 5929, tls-server-end-point): the digest of the certificate
  // that it was shown; empty where the RFC has none for it.
  std::string ServerEndPoint() const;
  // "TLSv1.3"
  std::string_view version() const;
  // "TLS_AES_256_GCM_SHA384", and the bits of its keys.
  std::string_view cipher() const;
  int cipher_bits() const;

  // Gives back memory that large messages took, for a wait that may be long.
  void Shrink();

 private:
  Task<absl::Status> ShakeHands(int (*step)(ssl_st*));
  // What Read gives of that which has arrived. Nothing: more has to.
  std::optional<ssize_t> Decrypt(char* data, size_t size);
  // Adds a record to what is due. False: nothing can be written any more.
  bool Encrypt(std::string_view record);
  // Encrypts some of it: so many bytes. Negative: nothing can be written any more.
  ssize_t EncryptSome(const iovec* parts, size_t count);
  // Sends what is due. False if the client is gone.
  Task<bool> Send();
  // The same, and then waits for what the client says: 0 and -1 as Socket::Read.
  Task<ssize_t> Exchange();

  tcp::Socket* const socket_;
  const std::unique_ptr<Wire> wire_;
  std::string shown_name_;  // in the peer's certificate, accepted or not
  const std::unique_ptr<ssl_st, void (*)(ssl_st*)> ssl_;
  // SendSome's: bytes that are encrypted and not yet sent; the beginning of what is given next.
  size_t ahead_ = 0;
  size_t sent_ = 0;  // of the wire's output
};

}  // namespace steno::tls
