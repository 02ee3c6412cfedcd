#include "net/tls/credentials.h"

#include <openssl/x509_vfy.h>
#include <sys/stat.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "net/tls/context_extras.h"
#include "net/tls/inspect.h"
#include "net/tls/x509.h"

namespace steno::tls {
namespace {

constexpr int64_t kLookEveryNs = 1'000'000'000;
constexpr unsigned char kProtocol[] = "\x0apostgresql";

bool Exists(const std::string& path) {
  struct stat found{};
  return ::stat(path.c_str(), &found) == 0;
}

// A key that others can read counts as unreadable.
PemFiles ReadFilesOfNode(const std::string& dir) {
  PemFiles files = PemFiles::Read(FilesOfNode(dir));
  files.client_authorities = PemFile::Read(dir + "/client-ca.crt");
  files.public_certificate = PemFile::Read(dir + "/public.crt");
  files.public_key = PemFile::Read(dir + "/public.key");
  for (PemFile* const key : {&files.key, &files.public_key}) {
    struct stat found{};
    if (::stat(key->path.c_str(), &found) != 0 || (found.st_mode & S_IRWXO) == 0) continue;
    key->status =
        absl::PermissionDeniedError("everybody on this machine can read the key: chmod o= it");
  }
  return files;
}

// Whether clients that know the authorities believe the certificate, but for the time: that passes
// while a node runs, too, and who does not check it is served still. Returns when the first
// authority of the chain expires.
absl::StatusOr<int64_t> CheckChain(SSL_CTX* context, const PemFiles& files) {
  const OwnedStoreContext check(X509_STORE_CTX_new());
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  if (X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context),
                          SSL_CTX_get0_certificate(context), chain) != 1) {
    return files.certificate.Error(TakeReason());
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
  return files.certificate.Error(absl::StrCat(
      "clients that trust ", files.authorities.path,
      " do not trust it: ", X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()))));
}

// `context` may be null.
bool HasHostName(const SSL_CTX* context, const std::string& host) {
  if (context == nullptr) return false;
  X509* const certificate = SSL_CTX_get0_certificate(context);
  return X509_check_host(certificate, host.data(), host.size(), 0, nullptr) == 1 ||
         X509_check_ip_asc(certificate, host.c_str(), 0) == 1;
}

// The node's own certificate comes first, because commands trust only ca.crt.
int ChooseCertificate(SSL* ssl, const std::string& name) {
  const SSL_CTX* const own = SSL_get_SSL_CTX(ssl);
  SSL_CTX* const other = ExtrasOf(own).of_public.get();
  if (!HasHostName(other, name) || HasHostName(own, name)) return SSL_TLSEXT_ERR_NOACK;
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(other, static_cast<void*>(&chain));
  SSL_certs_clear(ssl);
  const int used = SSL_use_cert_and_key(ssl, SSL_CTX_get0_certificate(other),
                                        SSL_CTX_get0_privatekey(other), chain, /*override=*/1);
  return used == 1 ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

int FollowServerName(SSL* ssl, int*, void*) {
  const char* const name = SSL_get_servername(ssl, TLSEXT_NAMETYPE_host_name);
  if (name == nullptr) return SSL_TLSEXT_ERR_NOACK;
  if (std::string_view(name) != kAdministrationServerName) return ChooseCertificate(ssl, name);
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
}

void SetOptions(SSL_CTX* context) {
  SetCommonOptions(context);
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_NO_TICKET);
  SSL_CTX_set_alpn_select_cb(context, SelectProtocol, nullptr);
  SSL_CTX_set_tlsext_servername_callback(context, FollowServerName);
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

absl::StatusOr<std::shared_ptr<SSL_CTX>> NewContext(const SSL_METHOD* method, const PemFiles& files,
                                                    const Trust& trust) {
  RETURN_IF_ERROR(CheckReadable(files.certificate));
  RETURN_IF_ERROR(CheckReadable(files.key));
  std::shared_ptr<SSL_CTX> context(SSL_CTX_new(method), SSL_CTX_free);
  if (context == nullptr) return absl::InternalError(TakeReason());
  trust.Install(context.get());
  const auto chain = ParseCertificates(files.certificate.text);
  if (!chain.ok()) return files.certificate.Error(std::string(chain.status().message()));
  if (chain->empty()) return files.certificate.Error("no certificate in PEM found");
  bool is_used = SSL_CTX_use_certificate(context.get(), chain->front().get()) == 1;
  for (size_t i = 1; is_used && i < chain->size(); ++i) {
    is_used = SSL_CTX_add1_chain_cert(context.get(), (*chain)[i].get()) == 1;
  }
  if (!is_used) return files.certificate.Error(TakeReason());
  const OwnedKey key(
      PEM_read_bio_PrivateKey(BioOf(files.key.text).get(), nullptr, NoPassword, nullptr));
  if (key == nullptr || X509_check_private_key(chain->front().get(), key.get()) != 1 ||
      SSL_CTX_use_PrivateKey(context.get(), key.get()) != 1) {
    return files.key.Error(absl::StrCat("no key of ", files.certificate.path, ": ", TakeReason()));
  }
  return context;
}

// Returns null if there is no public.crt. Only its certificate, chain and key are used.
absl::StatusOr<std::shared_ptr<SSL_CTX>> NewPublicContext(PemFiles files) {
  if (absl::IsNotFound(files.public_certificate.status)) return std::shared_ptr<SSL_CTX>();
  files.certificate = files.public_certificate;
  files.key = files.public_key;
  ASSIGN_OR_RETURN(const Trust trust, Trust::Parse(files.authorities, files.revocations));
  return NewContext(TLS_server_method(), files, trust);
}

// By keys and not by names, because all authorities from `steno cert` have the same name.
bool VouchesFor(const X509* authority, X509* other) {
  EVP_PKEY* const key = X509_get0_pubkey(authority);
  const bool vouches =
      EVP_PKEY_eq(key, X509_get0_pubkey(other)) == 1 || X509_verify(other, key) == 1;
  ERR_clear_error();
  return vouches;
}

// Returns the authorities of the SQL port.
absl::StatusOr<PemFile> JoinAuthorities(const PemFiles& files) {
  const PemFile& clients = files.client_authorities;
  if (absl::IsNotFound(clients.status)) return files.authorities;
  RETURN_IF_ERROR(Trust::CheckAuthorities(clients));
  ASSIGN_OR_RETURN(const auto of_cluster, ParseCertificates(files.authorities.text));
  ASSIGN_OR_RETURN(const auto of_clients, ParseCertificates(clients.text));
  for (const OwnedCertificate& client : of_clients) {
    for (const OwnedCertificate& own : of_cluster) {
      if (!VouchesFor(own.get(), client.get())) continue;
      return clients.Error("ca.crt trusts this authority too, so it could make administrators");
    }
  }
  PemFile both = clients;
  both.text = files.authorities.text + "\n" + clients.text;
  return both;
}

absl::Status AttachExtrasOf(const PemFiles& files, SSL_CTX* context) {
  auto extras = std::make_unique<ContextExtras>();
  ASSIGN_OR_RETURN(extras->authorities, ParseCertificates(files.authorities.text));
  ASSIGN_OR_RETURN(extras->of_public, NewPublicContext(files));
  AttachExtras(context, std::move(extras));
  return absl::OkStatus();
}

absl::StatusOr<std::shared_ptr<SSL_CTX>> NewServerContext(const PemFiles& files,
                                                          const PemFile& authorities) {
  ASSIGN_OR_RETURN(const Trust trust, Trust::Parse(authorities, files.revocations));
  ASSIGN_OR_RETURN(auto context, NewContext(TLS_server_method(), files, trust));
  SetOptions(context.get());
  ASSIGN_OR_RETURN(const auto offered, ParseCertificates(authorities.text));
  for (const OwnedCertificate& authority : offered)
    SSL_CTX_add_client_CA(context.get(), authority.get());
  RETURN_IF_ERROR(AttachExtrasOf(files, context.get()));
  return context;
}

// Leaves authority_expires_at_s 0: the authorities need not know the node's certificate.
absl::StatusOr<CredentialSet> NewCredentialSet(PemFiles files) {
  ERR_clear_error();
  CredentialSet set;
  ASSIGN_OR_RETURN(set.trust, Trust::Parse(files.authorities, files.revocations));
  ASSIGN_OR_RETURN(set.context, NewServerContext(files, files.authorities));
  ASSIGN_OR_RETURN(const PemFile of_sql, JoinAuthorities(files));
  ASSIGN_OR_RETURN(set.for_sql, NewServerContext(files, of_sql));
  ASSIGN_OR_RETURN(set.for_nodes, NewContext(TLS_method(), files, set.trust));
  SetOptionsForNodes(set.for_nodes.get());
  RETURN_IF_ERROR(AttachExtrasOf(files, set.for_nodes.get()));
  set.expires_at_s = FactsOf(SSL_CTX_get0_certificate(set.context.get())).expires_at_s;
  if (const SSL_CTX* const other = ExtrasOf(set.context.get()).of_public.get()) {
    set.expires_at_s =
        std::min(set.expires_at_s, FactsOf(SSL_CTX_get0_certificate(other)).expires_at_s);
  }
  set.files = std::move(files);
  return set;
}

// Fails unless all files fit together.
absl::StatusOr<CredentialSet> NewConsistentSet(PemFiles files) {
  ASSIGN_OR_RETURN(CredentialSet set, NewCredentialSet(std::move(files)));
  ASSIGN_OR_RETURN(set.authority_expires_at_s, CheckChain(set.context.get(), set.files));
  return set;
}

void WarnIfPeersRefuse(const CredentialSet& set) {
  const PemFile& own = set.files.certificate;
  if (!FactsOf(SSL_CTX_get0_certificate(set.context.get())).is_node) {
    LOG_WARN(
        "tls: other nodes will refuse this node, because its certificate lacks the subject "
        "alternative name URI:steno:node file={}",
        own.path);
  } else if (absl::IsPermissionDenied(set.trust.CheckPeer(own.text, own.text, auth::Rank::kNode))) {
    LOG_WARN("tls: the node's certificate is revoked file={}", own.path);
  }
}

// Returns a set with the usable parts of `files`, and the others of `before`.
absl::StatusOr<CredentialSet> MergeUsableParts(PemFiles files, const CredentialSet& before,
                                               bool* has_unusable) {
  *has_unusable = false;
  const auto keep = [has_unusable](std::string_view part, const absl::Status& why) {
    *has_unusable = true;
    LOG_WARN("tls: the new {} cannot be used, the old one stays error={}", part,
             std::string(why.message()));
  };
  const auto keep_public = [&] {
    files.public_certificate = before.files.public_certificate;
    files.public_key = before.files.public_key;
  };
  if (const absl::Status usable = Trust::CheckAuthorities(files.authorities); !usable.ok()) {
    keep("CA certificate", usable);
    files.authorities = before.files.authorities;
    // The whole directory may be gone, which lifts no revocation.
    if (absl::IsNotFound(files.revocations.status)) files.revocations = before.files.revocations;
    if (absl::IsNotFound(files.client_authorities.status))
      files.client_authorities = before.files.client_authorities;
    if (absl::IsNotFound(files.public_certificate.status)) keep_public();
  }
  if (const absl::Status usable = Trust::CheckRevocations(files.revocations); !usable.ok()) {
    keep("revocation list", usable);
    files.revocations = before.files.revocations;
  }
  if (const absl::Status usable = JoinAuthorities(files).status(); !usable.ok()) {
    keep("client CA certificate", usable);
    files.client_authorities = before.files.client_authorities;
    // The new ca.crt may be what has the clients' authority.
    if (!JoinAuthorities(files).ok()) files.authorities = before.files.authorities;
  }
  if (const absl::Status usable = NewPublicContext(files).status(); !usable.ok()) {
    keep("public certificate", usable);
    keep_public();
  }
  absl::StatusOr<CredentialSet> set = NewConsistentSet(files);
  if (set.ok()) return set;
  keep("certificate", set.status());
  files.certificate = before.files.certificate;
  files.key = before.files.key;
  // An authority that was removed stays removed, even if it has issued the node's certificate.
  set = NewCredentialSet(std::move(files));
  if (set.ok()) set->authority_expires_at_s = before.authority_expires_at_s;
  return set;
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
  const std::string authorities = absl::StrCat(dir, "/ca.crt");
  std::string stem = absl::StrCat(dir, "/client.", role);
  if (!dir.empty() && !Exists(stem + ".crt")) {
    // The directory may be a node's, or another role's.
    const auto facts = InspectFile(dir + "/tls.crt", RevocationListOf(authorities));
    if (facts.ok() && !facts->is_node && facts->name == role) stem = dir + "/tls";
  }
  return {authorities, stem + ".crt", stem + ".key"};
}

PemFiles PemFiles::Read(const Files& paths) {
  return {PemFile::Read(paths.authorities), PemFile::Read(RevocationListOf(paths.authorities)),
          PemFile::Read(paths.certificate), PemFile::Read(paths.key)};
}

absl::StatusOr<std::unique_ptr<Credentials>> Credentials::Load(std::string dir,
                                                               const Clock* clock) {
  std::unique_ptr<Credentials> out(new Credentials(std::move(dir), clock));
  absl::MutexLock lock(&out->mu_);
  out->seen_ = ReadFilesOfNode(out->dir_);
  ASSIGN_OR_RETURN(CredentialSet set, NewConsistentSet(out->seen_));
  WarnIfPeersRefuse(set);
  out->loaded_ = std::make_shared<const CredentialSet>(std::move(set));
  out->looked_ns_ = clock->MonotonicNs();
  if (const int64_t left_s = out->loaded_->expires_at_s - clock->WallUs() / 1'000'000;
      left_s < kExpiryWarningS) {
    LOG_WARN("tls: the certificate expires soon, or has expired dir={} days={}", out->dir_,
             left_s / 86'400);
  }
  if (const int64_t left_s = out->loaded_->authority_expires_at_s - clock->WallUs() / 1'000'000;
      left_s < kExpiryWarningS) {
    LOG_WARN("tls: the CA certificate expires soon, or has expired days={}", left_s / 86'400);
  }
  return out;
}

void Credentials::Look() {
  if (clock_.MonotonicNs() - looked_ns_ >= kLookEveryNs) Reload();
}

void Credentials::Reload() {
  looked_ns_ = clock_.MonotonicNs();
  PemFiles files = ReadFilesOfNode(dir_);
  if (files == seen_) return;
  seen_ = std::move(files);
  absl::StatusOr<CredentialSet> set = MergeUsableParts(seen_, *loaded_, &has_unusable_file_);
  if (!set.ok()) {
    LOG_ERROR("tls: cannot reload the certificates error={}", std::string(set.status().message()));
    seen_ = {};  // so that the next look retries
    return;
  }
  if (set->files == loaded_->files) return;
  WarnIfPeersRefuse(*set);
  loaded_ = std::make_shared<const CredentialSet>(*std::move(set));
  LOG_INFO("tls: the certificate was renewed dir={} expires_at_s={}", dir_, loaded_->expires_at_s);
}

std::shared_ptr<const CredentialSet> Credentials::Latest() {
  absl::MutexLock lock(&mu_);
  Reload();
  return loaded_;
}

bool Credentials::HasUnusableFile() {
  absl::MutexLock lock(&mu_);
  Look();
  return has_unusable_file_;
}

std::shared_ptr<ssl_ctx_st> Credentials::Current() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_->context;
}

std::shared_ptr<ssl_ctx_st> Credentials::CurrentForSql() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_->for_sql;
}

std::shared_ptr<ssl_ctx_st> Credentials::CurrentForNodes() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_->for_nodes;
}

int64_t Credentials::ExpiresAtS() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_->expires_at_s;
}

int64_t Credentials::AuthorityExpiresAtS() {
  absl::MutexLock lock(&mu_);
  Look();
  return loaded_->authority_expires_at_s;
}

bool Credentials::IsFor(const std::string& host) {
  const std::shared_ptr<SSL_CTX> context = Current();
  return HasHostName(context.get(), host) ||
         HasHostName(ExtrasOf(context.get()).of_public.get(), host);
}

}  // namespace steno::tls
