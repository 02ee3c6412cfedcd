#include "auth/certificate.h"

namespace steno::auth {

absl::Status CheckRank(const Certificate& certificate, Rank needed) {
  Rank held = Rank::kAnyone;
  if (certificate.is_of_cluster && certificate.name == kAdministrator) held = Rank::kAdministrator;
  if (certificate.is_of_cluster && certificate.has_node_uri) held = Rank::kNode;
  if (held >= needed) return absl::OkStatus();
  return absl::PermissionDeniedError(
      needed == Rank::kNode ? "it is no node's certificate"
                            : "it takes the certificate of root: steno cert create-client root");
}

}  // namespace steno::auth
