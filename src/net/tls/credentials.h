// Credentials: the certificate that a node shows its clients, and the authorities whose clients it
// believes, from a directory:
//
//   ca.crt                  the authorities, one or several
//   node.crt, node.key      the node's, with what leads from it to an authority; or tls.crt and
//                           tls.key, as Kubernetes has them
//   ca.crl                  optional: revoked certificates, which no handshake accepts
//
// Whoever replaces these files has nothing to restart: they are looked at before a connection is
// encrypted, at most once a second. What does not fit together, such as half of a renewal, is told
// in the log, and the certificate of before stays in use. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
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
// client.ROLE.crt and client.ROLE.key.
Files FilesOfClient(const std::string& dir, const std::string& role);

class Credentials {
 public:
  // InvalidArgument says which file is missing or wrong. `clock` outlives the credentials.
  static absl::StatusOr<std::unique_ptr<Credentials>> Load(std::string dir, const Clock* clock);

  // For the next connection.
  std::shared_ptr<ssl_ctx_st> Current() ABSL_LOCKS_EXCLUDED(mu_);
  // For the next one between two nodes, at either end. It has to be asked whether the other is one.
  std::shared_ptr<ssl_ctx_st> CurrentForNodes() ABSL_LOCKS_EXCLUDED(mu_);
  // Whether the certificate has that name, or address.
  bool IsFor(const std::string& host) ABSL_LOCKS_EXCLUDED(mu_);
  // When the node's certificate expires, in seconds since 1970.
  int64_t ExpiresAtS() ABSL_LOCKS_EXCLUDED(mu_);
  // The same for the first to expire of the authorities that its certificate depends on.
  int64_t AuthorityExpiresAtS() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  struct Loaded {
    std::shared_ptr<ssl_ctx_st> context;
    std::shared_ptr<ssl_ctx_st> for_nodes;
    int64_t expires_at_s = 0;
    int64_t authority_expires_at_s = 0;
  };
  static absl::StatusOr<Loaded> Read(const std::string& dir);

  Credentials(std::string dir, const Clock* clock) : dir_(std::move(dir)), clock_(*clock) {}
  void Look() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const std::string dir_;
  const Clock& clock_;
  absl::Mutex mu_;
  Loaded loaded_ ABSL_GUARDED_BY(mu_);
  std::string seen_ ABSL_GUARDED_BY(mu_);  // the files that `loaded_`, or an error, is of
  int64_t looked_ns_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace steno::tls
