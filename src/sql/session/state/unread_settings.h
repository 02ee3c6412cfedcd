// A node reads the cluster's settings soon after its start, and has their defaults until then.
#pragma once

#include <cstdint>

#include "sql/types/errors.h"

namespace steno::sql {

// How long a client waits for that, and how often it looks.
inline constexpr int64_t kClusterSettingsWaitNs = 5'000'000'000;
inline constexpr int64_t kClusterSettingsPollNs = 5'000'000;

inline SqlError ClusterSettingsUnread() {
  return errors::Make(sqlstate::kCannotConnectNow,
                      "this node has not read the cluster's settings yet");
}

}  // namespace steno::sql
