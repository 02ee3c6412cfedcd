// The values of steno.format, which limits what nodes may write and send (docs/format.md). A new
// cluster begins with the newest. An upgraded one keeps its format until `steno cluster finalize`,
// so that it can be downgraded.
#pragma once

#include <cstdint>

namespace steno {

enum class ClusterFormat : int64_t {
  // No node serves at these two. They only date built-in names and stored records.
  kFirst = 1,
  kBoundRoutines = 7,

  kEighth = 8,  // release 0.5
  kNinth = 9,   // release 0.6
};

// A node assumes this format until it has read the setting, and migrates a cluster below it.
inline constexpr ClusterFormat kOldestServedFormat = ClusterFormat::kEighth;
inline constexpr ClusterFormat kNewestFormat = ClusterFormat::kNinth;

}  // namespace steno
