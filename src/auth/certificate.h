// What a verified certificate says of its holder, and the one rule for what that allows. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"

namespace steno::auth {

// The role whose certificate may administer a cluster.
inline constexpr char kAdministrator[] = "root";

struct Certificate {
  std::string name;  // empty unless the subject has exactly one common name
  bool has_node_uri = false;
  bool is_of_cluster = false;  // ca.crt vouches for it, and not only client-ca.crt
};

// Each includes those before it.
enum class Rank : uint8_t { kAnyone, kAdministrator, kNode };

// PermissionDenied if the holder has a lower rank.
absl::Status CheckRank(const Certificate& certificate, Rank needed);

}  // namespace steno::auth
