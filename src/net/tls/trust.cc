#include "net/tls/trust.h"

#include <openssl/x509_vfy.h>

#include <cerrno>
#include <ctime>
#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status_macros.h"
#include "net/tls/x509.h"

namespace steno::tls {
namespace {

void FreeEntries(STACK_OF(X509_INFO) * entries) {
  sk_X509_INFO_pop_free(entries, X509_INFO_free);
}
void FreeStack(STACK_OF(X509) * stack) {
  sk_X509_free(stack);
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

// X509_V_FLAG_NO_CHECK_TIME would also end OpenSSL's preference for issuers that are valid now.
// An expired certificate with the same key could then stand in for a revoked issuer.
int AcceptAnyDates(int is_valid, X509_STORE_CTX* check) {
  const int error = X509_STORE_CTX_get_error(check);
  const bool is_about_dates =
      error == X509_V_ERR_CERT_HAS_EXPIRED || error == X509_V_ERR_CERT_NOT_YET_VALID;
  return is_about_dates ? 1 : is_valid;
}

absl::Status AddAuthorities(const PemFile& file, X509_STORE* store) {
  RETURN_IF_ERROR(CheckReadable(file));
  const std::unique_ptr<STACK_OF(X509_INFO), Freed<FreeEntries>> entries(
      PEM_X509_INFO_read_bio(BioOf(file.text).get(), nullptr, NoPassword, nullptr));
  if (entries == nullptr) return file.Error(TakeReason());
  bool has_certificate = false;
  for (int i = 0; i < sk_X509_INFO_num(entries.get()); ++i) {
    const X509_INFO* const entry = sk_X509_INFO_value(entries.get(), i);
    has_certificate = has_certificate || entry->x509 != nullptr;
    if ((entry->x509 != nullptr && X509_STORE_add_cert(store, entry->x509) != 1) ||
        (entry->crl != nullptr && X509_STORE_add_crl(store, entry->crl) != 1)) {
      return file.Error(TakeReason());
    }
  }
  return has_certificate ? absl::OkStatus() : file.Error("no certificate in PEM found");
}

}  // namespace

PemFile PemFile::Read(std::string path) {
  PemFile file;
  file.path = std::move(path);
  const std::ifstream stream(file.path);
  if (!stream.is_open()) {
    const int error = errno;
    file.status = error == ENOENT
                      ? absl::NotFoundError("there is no such file; steno cert makes it")
                      : absl::UnavailableError(std::generic_category().message(error));
    return file;
  }
  std::stringstream contents;
  contents << stream.rdbuf();
  file.text = contents.str();
  return file;
}

absl::Status PemFile::Error(const std::string& what) const {
  return absl::InvalidArgumentError(absl::StrCat(path, ": ", what));
}

absl::Status Trust::CheckAuthorities(const PemFile& authorities) {
  const std::unique_ptr<X509_STORE, Freed<X509_STORE_free>> store(X509_STORE_new());
  return AddAuthorities(authorities, store.get());
}

absl::Status Trust::CheckRevocations(const PemFile& revocations) {
  return ParseRevocationLists(revocations).status();
}

absl::StatusOr<Trust> Trust::Parse(const PemFile& authorities, const PemFile& revocations) {
  Trust trust;
  trust.store_.reset(X509_STORE_new(), X509_STORE_free);
  RETURN_IF_ERROR(AddAuthorities(authorities, trust.store_.get()));
  ASSIGN_OR_RETURN(const auto lists, ParseRevocationLists(revocations));
  for (const OwnedRevocationList& list : lists) {
    if (X509_STORE_add_crl(trust.store_.get(), list.get()) != 1)
      return revocations.Error(TakeReason());
  }
  return trust;
}

void Trust::Install(SSL_CTX* context) const {
  SSL_CTX_set1_cert_store(context, store_.get());
  SSL_CTX_set_cert_verify_callback(context, VerifyPeer, nullptr);
}

absl::Status Trust::CheckPeer(std::string_view certificate, std::string_view chain,
                              auth::Rank needed) const {
  const auto own = ParseCertificates(certificate);
  const auto others = ParseCertificates(chain);
  if (!own.ok() || !others.ok() || own->empty()) {
    return absl::UnauthenticatedError("the certificate cannot be read");
  }
  const std::unique_ptr<STACK_OF(X509), Freed<FreeStack>> untrusted(sk_X509_new_null());
  for (const OwnedCertificate& other : *others) sk_X509_push(untrusted.get(), other.get());
  const OwnedStoreContext check(X509_STORE_CTX_new());
  if (X509_STORE_CTX_init(check.get(), store_.get(), own->front().get(), untrusted.get()) != 1) {
    return absl::InternalError(TakeReason());
  }
  // As on the other ports, an open connection outlives the expiry of its certificate.
  X509_STORE_CTX_set_verify_cb(check.get(), AcceptAnyDates);
  if (VerifyPeer(check.get(), nullptr) == 1) {
    return auth::CheckRank(HolderOf(own->front().get(), /*is_of_cluster=*/true), needed);
  }
  ERR_clear_error();
  const int error = X509_STORE_CTX_get_error(check.get());
  if (error == X509_V_ERR_CERT_REVOKED)
    return absl::PermissionDeniedError("the certificate is revoked");
  return absl::UnauthenticatedError(X509_verify_cert_error_string(error));
}

absl::Status CheckServer(const std::string& authorities, const ssl_st* connection,
                         auth::Rank needed) {
  ASSIGN_OR_RETURN(const Trust trust, Trust::Parse(PemFile::Read(authorities),
                                                   PemFile::Read(RevocationListOf(authorities))));
  // For a client it begins with the server's own certificate.
  STACK_OF(X509)* const chain = SSL_get_peer_cert_chain(connection);
  const OwnedBio text(BIO_new(BIO_s_mem()));
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    if (PEM_write_bio_X509(text.get(), sk_X509_value(chain, i)) != 1)
      return absl::InternalError(TakeReason());
  }
  char* data = nullptr;
  const auto size = static_cast<size_t>(BIO_get_mem_data(text.get(), &data));
  const std::string_view pem(data, size);
  return trust.CheckPeer(pem, pem, needed);
}

}  // namespace steno::tls
