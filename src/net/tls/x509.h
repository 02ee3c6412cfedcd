// The functions of inspect.h on OpenSSL's objects. Internal to this directory.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "net/tls/inspect.h"
#include "net/tls/openssl.h"

namespace steno::tls {

using OwnedRevocationList = std::unique_ptr<X509_CRL, Freed<X509_CRL_free>>;

// Leaves `revoked` false.
CertificateFacts FactsOf(X509* certificate);
// Returns no lists if the file does not exist.
absl::StatusOr<std::vector<OwnedRevocationList>> ReadRevocationLists(const std::string& path);
bool Revokes(X509_CRL* list, X509* certificate);

}  // namespace steno::tls
