// The certificates of a cluster: an authority of its own, and what it signs for nodes and clients.
//
//   ASSIGN_OR_RETURN(const Issued ca, IssueAuthority(now_s));
//   ASSIGN_OR_RETURN(const Issued node, IssueForNode(ca, {"a.example", "10.0.0.1"}, now_s));
//   ASSIGN_OR_RETURN(const Issued client, IssueForClient(ca, "root", now_s));
//
// Keys are of the curve P-256, which every client knows. Certificates are valid from an hour before
// `now_s`, seconds since 1970, so that a machine whose clock is behind takes a new one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace steno::tls {

inline constexpr int64_t kAuthorityDays = 3650;
inline constexpr int64_t kCertificateDays = 365;

// Both as PEM.
struct Issued {
  std::string certificate;
  std::string key;
};

absl::StatusOr<Issued> IssueAuthority(int64_t now_s);
// `names`: what clients call the node by, host names and addresses. InvalidArgument where one is
// neither, there is none, or `ca` is no authority with its key.
absl::StatusOr<Issued> IssueForNode(const Issued& ca, const std::vector<std::string>& names,
                                    int64_t now_s);
// Whoever has the key may log in as `role`. InvalidArgument as above, or where no certificate has
// room for the name.
absl::StatusOr<Issued> IssueForClient(const Issued& ca, const std::string& role, int64_t now_s);
// Returns the contents of the revocation list at `path`, which need not exist, with `certificate`
// added. Lists of other authorities are kept. InvalidArgument if `ca` has not issued it.
absl::StatusOr<std::string> Revoke(const Issued& ca, const std::string& certificate,
                                   const std::string& path, int64_t now_s);

}  // namespace steno::tls
