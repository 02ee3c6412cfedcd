// How far back the cluster keeps old row versions.
#pragma once

#include <algorithm>
#include <cstdint>

#include "absl/functional/function_ref.h"
#include "kv/api/cluster_settings.h"

namespace steno::kv {

// Returns the oldest time that must stay readable: steno.gc_ttl ago or a protected time, and then
// `extra_us` before that, but at most a day ago. `horizon` is as Db::RetentionHorizon.
inline Timestamp HistoryKeptFrom(const ClusterSettings& settings,
                                 absl::FunctionRef<Timestamp(int64_t age_us)> horizon,
                                 int64_t extra_us = 0) {
  Timestamp from = horizon(settings.Get(kGcTtl) * 1000);
  if (const Timestamp oldest(settings.protected_time()); !oldest.empty()) {
    from = std::min(from, oldest.Plus(-1));
  }
  return std::max(from.Plus(-extra_us), horizon(kGcTtl.highest * 1000));
}

}  // namespace steno::kv
