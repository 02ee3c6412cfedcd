// ReplicaSet: owns a store's replicas, and keeps all per-range state in one record per range.
//
//   absent ──message──► uninitialized ──► installing snapshot ──► active ──► destroying ──► absent
//     │                      │                                      ▲
//     └── a split is applied here ──► starting ── its log is durable ┘
//
// After a crash, a range whose state was lost with an unflushed split is awaiting that split.
//
// A replica can be removed at any time between two pieces of work on the strand. Work that is
// deferred therefore holds a ReplicaHandle, never a pointer.
//
// Each range belongs to one shard of the strand, whose work may use its record. Only exclusive work
// may add and remove records, or look at several. The methods check this, so that the simulator
// finds on one thread what would be a data race on several.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "kv/range/apply/split.h"
#include "kv/range/key_bounds.h"
#include "kv/range/replica.h"
#include "kv/store/policies/replication.h"
#include "kv/store/raft/quiescence.h"
#include "runtime/strand.h"

namespace steno::store {

// Names one replica object. The Raft replica id would not do: an uninitialized replica is replaced
// under the same id when its range's split arrives.
struct ReplicaHandle {
  kv::RangeId range;
  uint64_t serial = 0;
};

enum class RangePhase : uint8_t {
  kAbsent,
  kAwaitingSplit,
  kStarting,
  kUninitialized,
  kInstallingSnapshot,
  kActive,
  kDestroying,
};

// A range that was split off, until its replica is created.
struct StartingRange {
  range::Split split;
  raft::ReplicaId replica;
  std::vector<std::pair<kv::NodeId, raft::Message>> messages;  // that arrived meanwhile
};

// The descriptor that this node, as the leader of `term`, last published for range lookups.
struct PublishedDescriptor {
  uint64_t term = 0;
  uint64_t generation = 0;
  bool in_flight = false;
  bool may_be_lost = false;
};

struct RangeRecord {
  RangePhase phase() const;

  std::unique_ptr<range::ReplicaHost> host;  // outlives `replica`
  std::unique_ptr<range::Replica> replica;
  uint64_t serial = 0;
  std::unique_ptr<StartingRange> starting;
  // Its log continues from a state that a crash has taken. A split that is applied again brings it.
  bool awaits_split = false;
  // The keys of a snapshot that Raft has accepted, until it is installed.
  std::optional<kv::Span> installing;
  bool installs_in_background = false;
  // The engine is swapping the snapshot in. No later Ready may overtake its own.
  bool ingesting = false;
  // The replica that is to take the place of this damaged one, if a leader has said so.
  raft::ReplicaId replaced_by;
  // The nodes of replicas that the descriptor may not list yet.
  std::map<raft::ReplicaId, kv::NodeId> heard_from;
  // On a leader: since when followers ask for a state that their own split should bring, and since
  // when learners are on nodes that cannot take them.
  std::map<raft::ReplicaId, int64_t> asked_for_state;
  std::map<raft::ReplicaId, int64_t> stuck_learners;
  RecentCommit recent_commit;
  PublishedDescriptor published;
  // When the replica was created or woken, or last had a message; once it is initialized, only a
  // leader's messages count.
  int64_t heard_ns = 0;
  // The log's last index when the replica was created. Entries up to it may be replayed.
  uint64_t loaded_index = 0;
  Quiescence quiescence;
  // While it is being destroyed: the tombstone that it will leave (replica_reaper.h).
  std::optional<raft::ReplicaId> remains;
};

class ReplicaSet {
 public:
  ReplicaSet(Strand* strand, size_t row_cache_bytes);

  // Thread-safe.
  size_t ShardOf(kv::RangeId range) const { return range.value() % strand_->shards(); }

  // Null if there is no such replica, or no longer.
  range::Replica* Find(kv::RangeId range) const;
  range::Replica* Find(ReplicaHandle handle) const;
  ReplicaHandle HandleOf(kv::RangeId range) const;
  RangePhase PhaseOf(kv::RangeId range) const;
  // Creates the record if there is none.
  RangeRecord& RecordOf(kv::RangeId range);
  RangeRecord* FindRecord(kv::RangeId range);
  // By ascending range id. Add and Remove invalidate iterators.
  const std::vector<range::Replica*>& all() const;
  // The replicas that are not quiescent, in the same order.
  const std::vector<range::Replica*>& awake() const;
  // Calls from different shards must not overlap.
  void SetAwake(range::Replica* replica, bool awake);
  bool AnyRecord(absl::FunctionRef<bool(kv::RangeId, const RangeRecord&)> matches) const;

  ReplicaHandle NewHandle(kv::RangeId range) { return {range, ++last_serial_}; }
  // REQUIRES: the range has no replica here.
  range::Replica* Add(ReplicaHandle handle, std::unique_ptr<range::ReplicaHost> host,
                      std::unique_ptr<range::Replica> replica);
  // Refuses the replica's pending requests, and frees it and its record. A pending split that will
  // create the range is kept. The engine and the log are not touched.
  void Remove(kv::RangeId range);

  // Calls `done` with the ranges here that hold some of the request's keys, now or later. `self` is
  // this node. Any shard may call it.
  void FindRanges(kv::BatchRequest request, kv::NodeId self,
                  absl::AnyInvocable<void(std::vector<kv::RangeInfo>)> done) const;
  // Whether a snapshot of `descriptor` conflicts with keys that another range here holds or is
  // about to hold, or that are being deleted. Frozen ranges that it has absorbed do not conflict.
  bool Overlaps(const range::RangeDescriptor& descriptor) const;
  // The frozen ranges here that `descriptor` has absorbed.
  std::vector<kv::RangeId> AbsorbedBy(const range::RangeDescriptor& descriptor) const;
  // Returns the parts of `spans` that no range here holds or is about to hold, in order, and keeps
  // snapshots out of them until the next call.
  std::vector<kv::Span> ReserveUnclaimed(std::vector<kv::Span> spans);
  bool AnyAwaitsSplit() const;
  // Whether another thread is writing the state of a range that has no record yet.
  bool IsWritingSplit() const;

  range::VersionMemory* RowCacheMemoryOf(kv::RangeId range) {
    return &row_cache_memory_[ShardOf(range)];
  }
  // Makes the shards that hold more than their share give it back, if others need it.
  void TrimRowCache();

 private:
  const RangeRecord* Lookup(kv::RangeId range) const;
  std::vector<kv::RangeInfo> RangesWith(const range::KeyBounds& keys, kv::NodeId self) const;

  Strand* const strand_;
  std::deque<range::VersionMemory> row_cache_memory_;  // by shard; outlives the replicas
  std::map<kv::RangeId, RangeRecord> records_;
  std::vector<range::Replica*> all_;
  std::vector<range::Replica*> awake_;
  std::vector<kv::Span> reserved_;
  uint64_t last_serial_ = 0;
};

}  // namespace steno::store
