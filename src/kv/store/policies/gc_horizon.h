// GcHorizon: how far the versions of a range may be collected, so that no transaction misses any.
//
//   now ──── gc_ttl + the clocks' bound ────► │
//   each node tells, every second, a time below which none of its transactions reads ─► the lowest
//
// So a transaction is spared for as long as it stands, up to a day, if its gateway is
// heard of. One that was cut off for longer than gc_ttl, and no longer counts as alive, is counted
// on no more: what its transactions miss then is refused (range/gc_threshold.h). A node that
// answers and tells no time runs a release that knows nothing of thresholds: until it is upgraded
// nothing is collected.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "kv/api/types.h"
#include "kv/store/messenger.h"
#include "kv/store/policies/history_limits.h"

namespace steno::store {

struct GcHorizonInput {
  kv::Timestamp now;
  HistoryLimits history;
  int64_t max_offset_us = 0;
  // What this node reads.
  kv::Timestamp reads_from;
  // Monotonic time, and when this node began to listen to the others.
  int64_t now_ns = 0;
  int64_t started_ns = 0;
};

// No transaction of any node that counts reads below it, now or later. Zero: it is not known.
inline kv::Timestamp LowestRead(const GcHorizonInput& in,
                                const std::map<kv::NodeId, PeerStatus>& peers) {
  const int64_t kept_us = in.now.wall_us() - in.history.kept_from.wall_us();
  const int64_t silence_ns = std::max(kept_us * 1000, Messenger::kAliveNs);
  kv::Timestamp reads_from = in.reads_from;
  for (const auto& [peer, status] : peers) {
    const int64_t heard_ns = std::max(status.last_heard_ns, in.started_ns);
    if (in.now_ns - heard_ns > silence_ns) continue;
    reads_from = std::min(reads_from, status.reads_from);
  }
  return reads_from;
}

// The same for the nodes that have answered within kReportedNs, whatever gc_ttl is. Others may have
// older transactions: see txn/backup_fence.h.
inline constexpr int64_t kReportedNs = 30'000'000'000;
inline kv::Timestamp LowestReportedWriter(kv::Timestamp own, int64_t now_ns,
                                          const std::map<kv::NodeId, PeerStatus>& peers) {
  for (const auto& [peer, status] : peers) {
    if (status.last_heard_ns == 0 || now_ns - status.last_heard_ns > kReportedNs) continue;
    own = std::min(own, status.writers_from);
  }
  return own;
}

// Zero: nothing may be collected.
inline kv::Timestamp GcHorizon(const GcHorizonInput& in,
                               const std::map<kv::NodeId, PeerStatus>& peers) {
  kv::Timestamp reads_from = LowestRead(in, peers);
  if (reads_from.empty()) return reads_from;
  // Below it, as a transaction also writes at the time at which it reads: BulkWrite.
  reads_from = std::max(reads_from.Prev(), in.history.oldest_snapshot);
  return std::min(reads_from, in.history.kept_from.Plus(-in.max_offset_us));
}

}  // namespace steno::store
