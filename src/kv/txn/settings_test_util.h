// Cluster settings for tests of gateways.
#pragma once

#include <array>

#include "kv/api/cluster_formats.h"

namespace steno::txn {

// The settings of a cluster at `format`, for a gateway that no node provides with them.
inline const kv::ClusterSettings* SettingsAt(ClusterFormat format) {
  static auto& all = *new std::array<kv::ClusterSettings, kv::kFormat.highest + 1>;
  kv::ClusterSettings& settings = all.at(static_cast<size_t>(format));
  settings.Set(kv::kFormat, static_cast<int64_t>(format));
  settings.SetKnown();
  return &settings;
}

}  // namespace steno::txn
