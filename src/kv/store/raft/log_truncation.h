// Where a replica's Raft log may be cut. A pure function.
#pragma once

#include <cstdint>
#include <optional>

#include "absl/functional/function_ref.h"
#include "kv/range/range_view.h"

namespace steno::store {

struct LogExtent {
  uint64_t first_index = 0;
  // The applied index that the engine would have after a crash.
  uint64_t flushed_index = 0;
  // The bytes from the log's start up to an index.
  absl::FunctionRef<uint64_t(uint64_t)> bytes_up_to;
};

struct LogRetention {
  // The log is left alone while no more than this is flushed. 0: it is always cut.
  uint64_t keep_bytes = 0;
  // What a leader keeps for a lagging follower that is silent, and for one that answers. Beyond
  // that the follower gets a snapshot.
  uint64_t absent_follower_bytes = 0;
  uint64_t live_follower_bytes = 0;
};

// Returns the last index to remove, or nothing if the log should stay as it is.
std::optional<uint64_t> TruncationIndex(const range::RangeView& view, const LogExtent& log,
                                        const LogRetention& retention, int64_t now_ns);

}  // namespace steno::store
