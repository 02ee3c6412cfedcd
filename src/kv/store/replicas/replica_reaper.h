// ReplicaReaper: deletes what destroyed replicas have left in the engine and the log.
//
//   one engine write: range-local state, keys that no replica holds, tombstones ─► flush
//     ─► clear the logs ─► the ranges may come to this store again
//
// The engine has no write-ahead log, so a log may go only after the flush. A tombstone holds the
// lowest replica id that the range may still have here: a replica that has forgotten its votes must
// never speak again. After a crash at any step, ReplicaLifecycle::Load finds the rest.
//
// One round serves all replicas that are due, and runs in the background. On the store's strand.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "kv/store/store_parts.h"

namespace steno::store {

// The tombstone of a range that was merged away.
inline constexpr raft::ReplicaId kMergedAway(UINT64_MAX);

// Invalid if the range has none.
raft::ReplicaId ReadTombstone(const storage::Reader& reader, kv::RangeId range);
// Keeps a higher tombstone that `reader` has.
void PutTombstone(const storage::Reader& reader, kv::RangeId range, raft::ReplicaId tombstone,
                  storage::WriteBatch* batch);
// Where all tombstones are. They belong to the store, not to a range's replicated state.
kv::Span TombstoneSpan();

class ReplicaReaper {
 public:
  // `reclaim` frees the disk space of deleted keys.
  ReplicaReaper(const StoreParts& parts, std::function<void(const kv::Span&)> reclaim)
      : parts_(parts), reclaim_(std::move(reclaim)) {}

  // REQUIRES: the range has no replica object.
  void Add(kv::RangeId range, raft::ReplicaId tombstone);
  // Deletes the keys of `span` that no replica holds.
  void Sweep(kv::Span span) { spans_.push_back(std::move(span)); }
  // Starts a round if something is due. Call it about once a second.
  void Run();

 private:
  struct Round;
  void OnFlushed(const Round& round);

  const StoreParts& parts_;
  const std::function<void(const kv::Span&)> reclaim_;
  std::set<kv::RangeId> ranges_;
  std::vector<kv::Span> spans_;
  bool running_ = false;
};

}  // namespace steno::store
