// What each value of steno.format adds to what nodes may write. New clusters begin with the newest;
// updated ones go on with theirs until `steno cluster finalize`, so that there is a way back.
#pragma once

#include <cstdint>

#include "kv/api/cluster_settings.h"

namespace steno::kv {

enum class ClusterFormat : int64_t {
  kFirst = 1,          // what the first release reads
  kSeveralRanges = 2,  // more than one range
  kTableLocks = 3,     // locks of tables in all modes
  kSstsInLog = 4,      // files of the engine in Raft's log
  kTraces = 5,         // of intents that others have settled
  kPlacement = 6,      // planned moves, merges and idle ranges; new kinds of tables and indexes
  kBoundRoutines = 7,  // RETURN and BEGIN ATOMIC bodies that name objects by their ids
};
static_assert(static_cast<int64_t>(ClusterFormat::kFirst) == kFormat.lowest);
static_assert(static_cast<int64_t>(ClusterFormat::kBoundRoutines) == kFormat.highest);

// Whether a cluster whose setting is `value` has come to `format`.
constexpr bool HasFormat(int64_t value, ClusterFormat format) {
  return value >= static_cast<int64_t>(format);
}
// The same of the setting that was read. False until then, as it may be an old one.
inline bool HasFormat(const ClusterSettings& settings, ClusterFormat format) {
  return settings.known() && HasFormat(settings.Get(kFormat), format);
}

}  // namespace steno::kv
