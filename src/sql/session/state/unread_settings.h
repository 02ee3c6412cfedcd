// A node reads the cluster's settings soon after its start, and has their defaults until then.
#pragma once

#include <cstdint>
#include <string_view>

#include "kv/api/cluster_settings.h"
#include "sql/settings/settings_table.h"
#include "sql/types/errors.h"

namespace steno::sql {

// How long a client waits for that, and how often it looks.
inline constexpr int64_t kClusterSettingsWaitNs = 5'000'000'000;
inline constexpr int64_t kClusterSettingsPollNs = 5'000'000;

// A setting that sessions can change is not: it shows the value that holds for the session.
inline bool IsDecidedByCluster(std::string_view name) {
  using Context = SettingDefinition::Context;
  const SettingDefinition* const setting = FindSettingDefinition(name);
  if (setting == nullptr || setting->cluster == nullptr) return false;
  return setting->context != Context::kUser && setting->context != Context::kSuperuser;
}

// False while the node could show only a default in place of the cluster's value.
inline bool IsSettingRead(std::string_view name, const kv::ClusterSettings* cluster) {
  return cluster == nullptr || cluster->known() || !IsDecidedByCluster(name);
}

inline SqlError ClusterSettingsUnread() {
  return errors::Make(sqlstate::kCannotConnectNow,
                      "this node has not read the cluster's settings yet");
}

}  // namespace steno::sql
