#include "kv/store/raft/log_truncation.h"

#include <algorithm>

namespace steno::store {
namespace {

// Returns the lowest index from which there are at most `bytes` up to `cut`.
uint64_t CutThatLeaves(const LogExtent& log, uint64_t cut, uint64_t bytes) {
  const uint64_t all = log.bytes_up_to(cut);
  uint64_t low = std::min(cut, log.first_index - 1);
  if (all <= bytes) return low;
  for (uint64_t high = cut; low < high;) {
    const uint64_t middle = low + (high - low) / 2;
    if (all - log.bytes_up_to(middle) <= bytes) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}

// Returns the highest index up to `cut` that leaves the followers what they need.
uint64_t SpareFollowers(const range::RangeView& view, const LogExtent& log,
                        const LogRetention& retention, uint64_t cut, int64_t now_ns) {
  const uint64_t absent_low = CutThatLeaves(log, cut, retention.absent_follower_bytes);
  const uint64_t live_low = CutThatLeaves(log, cut, retention.live_follower_bytes);
  for (const range::FollowerView& follower : view.followers) {
    // A new leader knows no match of a follower that has not answered yet.
    const uint64_t has = std::max(follower.match, follower.pending_snapshot);
    cut = std::min(cut, std::max(has, absent_low));
    if (now_ns - follower.acked_sent_at_ns > range::kFollowerSilenceNs) continue;
    // After a snapshot, a probe asks the follower what it has.
    const uint64_t will_have = follower.probing ? std::max(has, follower.next - 1) : has;
    // Otherwise it needs a snapshot, whatever the log keeps.
    if (will_have + 1 >= log.first_index) cut = std::min(cut, std::max(will_have, live_low));
  }
  return cut;
}

}  // namespace

std::optional<uint64_t> TruncationIndex(const range::RangeView& view, const LogExtent& log,
                                        const LogRetention& retention, int64_t now_ns) {
  // The entry that starts a term has no bytes, but pins its segment too.
  if (retention.keep_bytes != 0 && log.bytes_up_to(log.flushed_index) <= retention.keep_bytes) {
    return std::nullopt;
  }
  // The engine may have flushed what is still being applied.
  uint64_t cut = std::min(log.flushed_index, view.applied);
  if (view.leads) cut = SpareFollowers(view, log, retention, cut, now_ns);
  if (cut < log.first_index) return std::nullopt;
  return cut;
}

}  // namespace steno::store
