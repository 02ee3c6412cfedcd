// Compares the setting steno.format with the formats of base/cluster_format.h.
#pragma once

#include <cstdint>

#include "base/cluster_format.h"
#include "kv/api/cluster_settings.h"

namespace steno::kv {

using steno::ClusterFormat;
static_assert(static_cast<int64_t>(ClusterFormat::kFirst) == kFormat.lowest);
static_assert(static_cast<int64_t>(kNewestFormat) == kFormat.highest);

// Whether a cluster whose setting is `value` has come to `format`.
constexpr bool HasFormat(int64_t value, ClusterFormat format) {
  return value >= static_cast<int64_t>(format);
}
// The same of the setting that was read. False until then, as it may be an old one.
inline bool HasFormat(const ClusterSettings& settings, ClusterFormat format) {
  return settings.known() && HasFormat(settings.Get(kFormat), format);
}

}  // namespace steno::kv
