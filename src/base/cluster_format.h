// What each value of steno.format adds to what nodes may write. New clusters begin with the newest;
// upgraded ones keep theirs until `steno cluster finalize`, so that there is a way back.
#pragma once

#include <cstdint>

namespace steno {

enum class ClusterFormat : int64_t {
  kFirst = 1,          // what the first release reads
  kSeveralRanges = 2,  // more than one range
  kTableLocks = 3,     // locks of tables in all modes
  kSstsInLog = 4,      // files of the engine in Raft's log
  kTraces = 5,         // of intents that others have settled
  kPlacement = 6,      // planned moves, merges and idle ranges; new kinds of tables and indexes
  kBoundRoutines = 7,  // RETURN and BEGIN ATOMIC bodies that name objects by their ids
  kEighth = 8,         // what release 0.5 adds; docs/format.md lists it
};
inline constexpr ClusterFormat kNewestFormat = ClusterFormat::kEighth;

}  // namespace steno
