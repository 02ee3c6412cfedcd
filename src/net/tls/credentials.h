// Credentials: the certificate that a node shows its clients, and the authorities whose clients it
// believes, from a directory:
//
//   ca.crt                  the authorities, one or several
//   node.crt, node.key      the node's, with what leads from it to an authority; or tls.crt and
//                           tls.key, as Kubernetes has them
//   ca.crl                  optional: revoked certificates, which no handshake accepts
//   client-ca.crt           optional: authorities that only the SQL port believes
//   public.crt, public.key  optional: shown to clients that ask for a name that only it has
//
// This is the only reader of these files in a node. It looks for changes before a connection is
// encrypted, at most once a second. The authorities, the revocations, and the certificate with its
// key are separate parts, as are the optional files: if one cannot be used, such as half of a
// renewal, its previous version stays in use, and changes of the others still apply. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "net/tls/trust.h"
#include "runtime/clock.h"

struct ssl_ctx_st;  // OpenSSL's SSL_CTX

namespace steno::tls {

// The HTTP port asks for a client certificate only if the client names this server, because
// browsers would show a dialogue.
inline constexpr char kAdministrationServerName[] = "admin.steno.invalid";

struct Files {
  std::string authorities;
  std::string certificate;
  std::string key;
};
Files FilesOfNode(const std::string& dir);
// client.ROLE.crt and client.ROLE.key, or else tls.crt and tls.key if they are the role's.
Files FilesOfClient(const std::string& dir, const std::string& role);

struct PemFiles {
  // Also reads the revocation list beside the authorities.
  static PemFiles Read(const Files& paths);

  PemFile authorities;
  PemFile revocations;
  PemFile certificate;
  PemFile key;
  // Only a node reads these.
  PemFile client_authorities = {};
  PemFile public_certificate = {};
  PemFile public_key = {};
  friend bool operator==(const PemFiles&, const PemFiles&) = default;
};

// What is in use at one moment.
struct CredentialSet {
  PemFiles files;
  Trust trust;
  std::shared_ptr<ssl_ctx_st> context;
  std::shared_ptr<ssl_ctx_st> for_sql;
  std::shared_ptr<ssl_ctx_st> for_nodes;
  int64_t expires_at_s = 0;
  int64_t authority_expires_at_s = 0;
};

class Credentials {
 public:
  // InvalidArgument says which file is missing or wrong. `clock` outlives the credentials.
  static absl::StatusOr<std::unique_ptr<Credentials>> Load(std::string dir, const Clock* clock);

  // For the next connection.
  std::shared_ptr<ssl_ctx_st> Current() ABSL_LOCKS_EXCLUDED(mu_);
  // For the next one to the SQL port, which also believes client-ca.crt.
  std::shared_ptr<ssl_ctx_st> CurrentForSql() ABSL_LOCKS_EXCLUDED(mu_);
  // For the next one between two nodes, at either end. It has to be asked whether the other is one.
  std::shared_ptr<ssl_ctx_st> CurrentForNodes() ABSL_LOCKS_EXCLUDED(mu_);
  // For gRPC, which makes its own handshakes. Its calls are rare, so this always looks for changes.
  std::shared_ptr<const CredentialSet> Latest() ABSL_LOCKS_EXCLUDED(mu_);
  // Whether a file cannot be used, so that its previous version is.
  bool HasUnusableFile() ABSL_LOCKS_EXCLUDED(mu_);
  // Whether a certificate of the node has that name, or address.
  bool IsFor(const std::string& host) ABSL_LOCKS_EXCLUDED(mu_);
  // When the first of the node's certificates expires, in seconds since 1970.
  int64_t ExpiresAtS() ABSL_LOCKS_EXCLUDED(mu_);
  // The same for the first to expire of the authorities that its certificate depends on.
  int64_t AuthorityExpiresAtS() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  Credentials(std::string dir, const Clock* clock) : dir_(std::move(dir)), clock_(*clock) {}
  void Look() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Reload() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const std::string dir_;
  const Clock& clock_;
  absl::Mutex mu_;
  std::shared_ptr<const CredentialSet> loaded_ ABSL_GUARDED_BY(mu_);
  PemFiles seen_ ABSL_GUARDED_BY(mu_);  // as last read, usable or not
  bool has_unusable_file_ ABSL_GUARDED_BY(mu_) = false;
  int64_t looked_ns_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace steno::tls
