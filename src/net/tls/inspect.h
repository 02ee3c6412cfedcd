// Reads certificates and revocation lists, for listings and expiry warnings. Thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace steno::tls {

// How long before a certificate expires the log and the commands warn.
inline constexpr int64_t kExpiryWarningS = int64_t{30} * 86'400;

struct CertificateFacts {
  std::string name;  // the common name
  bool is_node = false;
  bool is_authority = false;
  int64_t expires_at_s = 0;
  bool revoked = false;
};

// The path of the revocation list that belongs to a file of authorities: ca.crl beside it.
std::string RevocationListOf(const std::string& authorities);

// Describes the first certificate in the file. A revocation list that does not exist is empty; one
// that cannot be parsed is an error.
absl::StatusOr<CertificateFacts> InspectFile(const std::string& path,
                                             const std::string& revocation_list);

// Describes the authorities that follow the file's first certificate, as during a rotation.
absl::StatusOr<std::vector<CertificateFacts>> InspectFurtherAuthorities(const std::string& path);

// Records that a client has presented a valid certificate, and logs a warning if it expires soon.
void NoteClientCertificate(const CertificateFacts& facts, int64_t now_s);
// Returns the earliest expiry among the certificates with which each role connected last, within
// the past week, to this process. Returns 0 if there is none.
int64_t EarliestClientExpiry(int64_t now_s);

}  // namespace steno::tls
