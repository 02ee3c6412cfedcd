// Trust: the authorities and revocation lists that peers are checked against. Every port of a node
// uses the same object, and so the same check. Immutable and thread-safe.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "auth/certificate.h"

struct ssl_ctx_st;     // OpenSSL's SSL_CTX
struct ssl_st;         // OpenSSL's SSL
struct x509_store_st;  // OpenSSL's X509_STORE

namespace steno::tls {

// A file as it was at one moment.
struct PemFile {
  static PemFile Read(std::string path);
  // Returns InvalidArgument with the path.
  absl::Status Error(const std::string& what) const;

  std::string path;
  absl::Status status;  // NotFound if the file does not exist
  std::string text;
  friend bool operator==(const PemFile&, const PemFile&) = default;
};

class Trust {
 public:
  // Each returns InvalidArgument if Parse cannot use the file. `revocations` need not exist.
  static absl::Status CheckAuthorities(const PemFile& authorities);
  static absl::Status CheckRevocations(const PemFile& revocations);
  static absl::StatusOr<Trust> Parse(const PemFile& authorities, const PemFile& revocations);

  // Makes the context's handshakes check the peer.
  void Install(ssl_ctx_st* context) const;
  // The same check, after a handshake of gRPC, which has compared the dates. `chain` holds the
  // other certificates that the peer has sent. PermissionDenied if one on the way to the authority
  // is revoked, Unauthenticated if there is no such way. Then it applies auth::CheckRank, so it
  // is only for the cluster's authorities.
  absl::Status CheckPeer(std::string_view certificate, std::string_view chain,
                         auth::Rank needed) const;

 private:
  std::shared_ptr<x509_store_st> store_;
};

// For commands: Trust::CheckPeer for the server of a handshake that a library has made, by the file
// `authorities` and the revocation list beside it.
absl::Status CheckServer(const std::string& authorities, const ssl_st* connection,
                         auth::Rank needed);

}  // namespace steno::tls
