// The gate for all that release 0.5 cannot read. It compares steno.format with a format.
#pragma once

#include <cstdint>

#include "base/cluster_format.h"
#include "kv/api/cluster_settings.h"

namespace steno::kv {

using steno::ClusterFormat;
static_assert(static_cast<int64_t>(ClusterFormat::kFirst) == kFormat.lowest);
static_assert(static_cast<int64_t>(kNewestFormat) == kFormat.highest);

// Returns whether a cluster whose setting is `value` has reached `format`.
constexpr bool HasFormat(int64_t value, ClusterFormat format) {
  return value >= static_cast<int64_t>(format);
}

// Asks this node's copy of the setting, which lags after a start and after finalizing. A format
// that is not known yet counts as the oldest served one.
inline bool HasFormat(const ClusterSettings& settings, ClusterFormat format) {
  return format <= kOldestServedFormat ||
         (settings.known() && HasFormat(settings.Get(kFormat), format));
}

}  // namespace steno::kv
