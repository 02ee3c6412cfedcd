// How far back the cluster keeps old row versions.
#pragma once

#include <algorithm>
#include <cstdint>

#include "kv/api/cluster_settings.h"

namespace steno::kv {

// Returns how far back old versions are needed: steno.gc_ttl, or more for a protected time.
inline int64_t HistoryKeptUs(const ClusterSettings& settings, int64_t now_us) {
  int64_t ttl_us = settings.Get(kGcTtl) * 1000;
  if (const Timestamp oldest(settings.protected_time()); !oldest.empty()) {
    ttl_us = std::max(ttl_us, now_us - oldest.wall_us() + 1);
  }
  return std::min(ttl_us, kGcTtl.highest * 1000);
}

// Returns how old a replaced version must be before this node may remove it. It counts from the
// last read of the settings, because a later commit may have protected a time or raised the TTL.
inline int64_t CollectableAgeUs(const ClusterSettings& settings, int64_t now_us) {
  const int64_t read_us = std::min(settings.read_at().wall_us(), now_us);
  return std::min(now_us - read_us + HistoryKeptUs(settings, read_us), kGcTtl.highest * 1000);
}

}  // namespace steno::kv
