#include "net/tls/credentials.h"

#include <openssl/x509_vfy.h>
#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <limits>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "net/tls/x509.h"

namespace steno::tls {
namespace {

constexpr int64_t kLookEveryNs = 1'000'000'000;
constexpr unsigned char kProtocol[] = "\x0apostgresql";

using OwnedStoreContext = std::unique_ptr<X509_STORE_CTX, Freed<X509_STORE_CTX_free>>;

bool Exists(const std::string& path) {
  struct stat found{};
  return ::stat(path.c_str(), &found) == 0;
}

// Differs once a file is another one, or was written to.
std::string StateOf(const Files& paths) {
  std::string out;
  for (const std::string& path :
       {paths.authorities, paths.certificate, paths.key, RevocationListOf(paths.authorities)}) {
    struct stat found{};
    if (::stat(path.c_str(), &found) != 0) found = {};
    absl::StrAppend(&out, path, " ", found.st_ino, " ", found.st_size, " ", found.st_mtim.tv_sec,
                    ".", found.st_mtim.tv_nsec, "\n");
  }
  return out;
}

absl::Status Wrong(const std::string& path, const std::string& what) {
  return absl::InvalidArgumentError(absl::StrCat(path, ": ", what));
}

absl::Status CheckKeyFile(const std::string& path) {
  struct stat found{};
  if (::stat(path.c_str(), &found) != 0) return absl::OkStatus();  // reading it says why
  if ((found.st_mode & S_IRWXO) == 0) return absl::OkStatus();
  return Wrong(path, "everybody on this machine can read the key: chmod o= it");
}

// Whether clients that know the authorities believe the certificate, but for the time: that passes
// while a node runs, too, and who does not check it is served still. Returns when the first
// authority of the chain expires.
absl::StatusOr<int64_t> CheckChain(SSL_CTX* context, const Files& paths) {
  const OwnedStoreContext check(X509_STORE_CTX_new());
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  if (X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context),
                          SSL_CTX_get0_certificate(context), chain) != 1) {
    return Wrong(paths.certificate, TakeReason());
  }
  X509_STORE_CTX_set_default(check.get(), "ssl_server");
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_NO_CHECK_TIME);
  if (X509_verify_cert(check.get()) == 1) {
    STACK_OF(X509)* const verified = X509_STORE_CTX_get0_chain(check.get());
    const int count = sk_X509_num(verified);
    int64_t expires_at_s = std::numeric_limits<int64_t>::max();
    for (int i = std::min(1, count - 1); i < count; ++i) {
      expires_at_s = std::min(expires_at_s, FactsOf(sk_X509_value(verified, i)).expires_at_s);
    }
    return expires_at_s;
  }
  ERR_clear_error();
  return Wrong(paths.certificate,
               absl::StrCat("clients that trust ", paths.authorities, " do not trust it: ",
                            X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()))));
}

// OpenSSL's own revocation check refuses every certificate if its authority has no list, or an
// outdated one. Here a list only adds refusals, so that a forgotten one cannot stop the cluster.
int VerifyPeer(X509_STORE_CTX* check, void*) {
  if (X509_verify_cert(check) != 1) return 0;
  STACK_OF(X509)* const chain = X509_STORE_CTX_get0_chain(check);
  bool revoked = false;
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    X509* const certificate = sk_X509_value(chain, i);
    STACK_OF(X509_CRL)* const lists =
        X509_STORE_CTX_get1_crls(check, X509_get_issuer_name(certificate));
    for (int j = 0; j < sk_X509_CRL_num(lists); ++j) {
      revoked = revoked || Revokes(sk_X509_CRL_value(lists, j), certificate);
    }
    sk_X509_CRL_pop_free(lists, X509_CRL_free);
  }
  if (revoked) {
    X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REVOKED);
    return 0;
  }
  NoteClientCertificate(FactsOf(sk_X509_value(chain, 0)), std::time(nullptr));
  return 1;
}

int AskAdministratorsForCertificate(SSL* ssl, int*, void*) {
  const char* const name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
  if (name == nullptr || std::string_view(name) != kAdministrationServerName) {
    return SSL_TLSEXT_ERR_NOACK;
  }
  SSL_set_verify(ssl, SSL_get_verify_mode(ssl) | SSL_VERIFY_PEER, nullptr);
  return SSL_TLSEXT_ERR_OK;
}

// Clients that begin with TLS at once say which protocol they mean.
int SelectProtocol(SSL* ssl, const unsigned char** out, unsigned char* out_size,
                   const unsigned char* offered, unsigned int offered_size, void*) {
  unsigned char* selected = nullptr;
  const auto* const other = static_cast<const unsigned char*>(SSL_get_app_data(ssl));
  const unsigned char* const known = other == nullptr ? kProtocol : other;
  const auto select = [&](const unsigned char* name) {
    return SSL_select_next_proto(&selected, out_size, name, name[0] + 1u, offered, offered_size);
  };
  int found = select(known);
  // The port of HTTP/2 also serves the JSON gateway.
  const bool is_http2 = std::string_view(reinterpret_cast<const char*>(known)) == kHttp2Protocol;
  if (found != OPENSSL_NPN_NEGOTIATED && is_http2) {
    found = select(reinterpret_cast<const unsigned char*>(kHttpProtocol));
  }
  *out = selected;
  return found == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

void SetCommonOptions(SSL_CTX* context) {
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  // Idle connections cost little memory.
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  // One call takes a record with its header.
  SSL_CTX_set_read_ahead(context, 1);
  SSL_CTX_set_default_passwd_cb(context, NoPassword);
  SSL_CTX_set_cert_verify_callback(context, VerifyPeer, nullptr);
}

void SetOptions(SSL_CTX* context) {
  SetCommonOptions(context);
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_NO_TICKET);
  SSL_CTX_set_alpn_select_cb(context, SelectProtocol, nullptr);
  SSL_CTX_set_tlsext_servername_callback(context, AskAdministratorsForCertificate);
  // A client is asked for a certificate, and may have none.
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
}

// Both ends are of Steno.
void SetOptionsForNodes(SSL_CTX* context) {
  SetCommonOptions(context);
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256");
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
}

absl::Status UseFiles(const Files& paths, SSL_CTX* context) {
  if (SSL_CTX_load_verify_file(context, paths.authorities.c_str()) != 1) {
    return Wrong(paths.authorities, TakeReason());
  }
  if (SSL_CTX_use_certificate_chain_file(context, paths.certificate.c_str()) != 1) {
    return Wrong(paths.certificate, TakeReason());
  }
  if (SSL_CTX_use_PrivateKey_file(context, paths.key.c_str(), SSL_FILETYPE_PEM) != 1) {
    return Wrong(paths.key, absl::StrCat("no key of ", paths.certificate, ": ", TakeReason()));
  }
  ASSIGN_OR_RETURN(const auto lists, ReadRevocationLists(RevocationListOf(paths.authorities)));
  for (const OwnedRevocationList& list : lists) {
    if (X509_STORE_add_crl(SSL_CTX_get_cert_store(context), list.get()) == 1) continue;
    return Wrong(RevocationListOf(paths.authorities), TakeReason());
  }
  return absl::OkStatus();
}

}  // namespace

Files FilesOfNode(const std::string& dir) {
  const char* const stem =
      !Exists(absl::StrCat(dir, "/node.crt")) && Exists(absl::StrCat(dir, "/tls.crt")) ? "tls"
                                                                                       : "node";
  return {absl::StrCat(dir, "/ca.crt"), absl::StrCat(dir, "/", stem, ".crt"),
          absl::StrCat(dir, "/", stem, ".key")};
}

Files FilesOfClient(const std::string& dir, const std::string& role) {
  return {absl::StrCat(dir, "/ca.crt"), absl::StrCat(dir, "/client.", role, ".crt"),
          absl::StrCat(dir, "/client.", role, ".key")};
}

absl::StatusOr<Credentials::Loaded> Credentials::Read(const std::string& dir) {
  const Files paths = FilesOfNode(dir);
  for (const std::string& path : {paths.authorities, paths.certificate, paths.key}) {
    if (!Exists(path)) return Wrong(path, "there is no such file; steno cert makes it");
  }
  RETURN_IF_ERROR(CheckKeyFile(paths.key));
  ERR_clear_error();
  const std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  if (context == nullptr) return absl::InternalError(TakeReason());
  SetOptions(context.get());
  RETURN_IF_ERROR(UseFiles(paths, context.get()));
  SSL_CTX_set_client_CA_list(context.get(), SSL_load_client_CA_file(paths.authorities.c_str()));
  ASSIGN_OR_RETURN(const int64_t authority_expires_at_s, CheckChain(context.get(), paths));
  const std::shared_ptr<SSL_CTX> for_nodes(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  if (for_nodes == nullptr) return absl::InternalError(TakeReason());
  SetOptionsForNodes(for_nodes.get());
  RETURN_IF_ERROR(UseFiles(paths, for_nodes.get()));
  ASSIGN_OR_RETURN(const CertificateFacts own,
                   InspectFile(paths.certificate, RevocationListOf(paths.authorities)));
  if (!own.is_node) {
    LOG_WARN(
        "tls: other nodes will refuse this node, because its certificate lacks the subject "
        "alternative name URI:steno:node file={}",
        paths.certificate);
  }
  if (own.revoked) LOG_WARN("tls: the node's certificate is revoked file={}", paths.certificate);
  return Loaded{context, for_nodes, own.expires_at_s, authority_expires_at_s};
}

absl::StatusOr<std::unique_ptr<Credentials>> Credentials::Load(std::string dir,
                                                               const Clock* clock) {
  std::unique_ptr<Credentials> out(new Credentials(std::move(dir), clock));
  absl::MutexLock lock(&out->mu_);
  out->seen_ = StateOf(FilesOfNode(out->dir_));
  ASSIGN_OR_RETURN(out->loaded_, Read(out->dir_));
  out->looked_ns_ = clock->MonotonicNs();
  if (const int64_t left_s = out->loaded_.expires_at_s - clock->WallUs() / 1'000'000;
      left_s < kExpiryWarningS) {
    LOG_WARN("tls: the certificate expires soon, or has expired dir={} days={}", out->dir_,
             left_s / 86'400);
  }
  if (const int64_t left_s = out->loaded_.authority_expires_at_s - clock->WallUs() / 1'000'000;
      left_s < kExpiryWarningS) {
    LOG_WARN("tls: the CA certificate expires soon, or has expired days={}", left_s / 86'400);
  }
  return out;
}

void Credentials::Look() {
  if (clock_.MonotonicNs() - looked_ns_ < kLookEveryNs) return;
  looked_ns_ = clock_.MonotonicNs();
  std::string state = StateOf(FilesOfNode(dir_));
  if (state == seen_) return;
  // As it was before the files are read: what changes meanwhile is seen next time.
  seen_ = std::move(state);
  auto loaded = Read(dir_);
  if (!loaded.ok()) {
    LOG_WARN("tls: the new certificate cannot be used, the old one stays error={}",
             std::string(loaded.status().message()));
    return;
  }
  loaded_ = *std::move(loaded);
  LOG_INFO("tls: the certificate was renewed dir={} expires_at_s={}", dir_, loaded_.expires_at_s);
}

std::shared_ptr<ssl_ctx_st> Credentials::Current() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_.context;
}

std::shared_ptr<ssl_ctx_st> Credentials::CurrentForNodes() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_.for_nodes;
}

int64_t Credentials::ExpiresAtS() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_.expires_at_s;
}

int64_t Credentials::AuthorityExpiresAtS() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_.authority_expires_at_s;
}

bool Credentials::IsFor(const std::string& host) {
  const std::shared_ptr<SSL_CTX> context = Current();
  X509* const certificate = SSL_CTX_get0_certificate(context.get());
  return X509_check_host(certificate, host.data(), host.size(), 0, nullptr) == 1 ||
         X509_check_ip_asc(certificate, host.c_str(), 0) == 1;
}

}  // namespace steno::tls
