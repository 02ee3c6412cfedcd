// The functions of inspect.h on OpenSSL's objects. Internal to this directory.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "net/tls/inspect.h"
#include "net/tls/openssl.h"
#include "net/tls/trust.h"

namespace steno::tls {

using OwnedRevocationList = std::unique_ptr<X509_CRL, Freed<X509_CRL_free>>;
using OwnedStoreContext = std::unique_ptr<X509_STORE_CTX, Freed<X509_STORE_CTX_free>>;

// InvalidArgument with the path, if the file could not be read.
absl::Status CheckReadable(const PemFile& file);
// Returns all certificates in the text, which may have none.
absl::StatusOr<std::vector<OwnedCertificate>> ParseCertificates(std::string_view pem);
// Empty unless the subject has exactly one.
std::string SoleCommonName(const X509* certificate);
auth::Certificate HolderOf(X509* certificate, bool is_of_cluster);
// Leaves `revoked` false.
CertificateFacts FactsOf(X509* certificate);
// Returns no lists if the file does not exist.
absl::StatusOr<std::vector<OwnedRevocationList>> ReadRevocationLists(const std::string& path);
absl::StatusOr<std::vector<OwnedRevocationList>> ParseRevocationLists(const PemFile& file);
bool Revokes(X509_CRL* list, X509* certificate);

}  // namespace steno::tls
