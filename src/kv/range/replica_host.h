// ReplicaHost: what a replica needs from the store that holds it. Called on the replica's shard.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "kv/api/messages.h"
#include "runtime/executor.h"

namespace steno::mvcc {
struct VersionChanges;
}

namespace steno::range {

struct AdminCommand;
struct ReadLeaseMessage;
struct Split;

// What a command does to the disk, in the end.
enum class Footprint { kTakesSpace, kFreesSpace };

class ReplicaHost {
 public:
  virtual ~ReplicaHost() = default;
  // raft::Core::HasReady may have become true.
  virtual void RaftHasWork(kv::RangeId range) = 0;
  // The same, as a client's command was proposed: others may go with it.
  virtual void OnProposed(kv::RangeId range) { RaftHasWork(range); }
  // Runs `work` on the strand, behind what waits there. Drops it if the replica is gone by then.
  virtual void RunLater(Work work) = 0;
  // Runs `blocking` on another thread, then `done` as RunLater would; one call after another.
  // `blocking` must not refer to the replica.
  virtual void RunBlocking(Work blocking, Work done) = 0;
  // The same for a command that concerns other replicas: `done` may call OnSplit and
  // OnAdminCommand, because no other replica runs meanwhile.
  virtual void RunRangeChange(Work blocking, Work done) {
    RunBlocking(std::move(blocking), std::move(done));
  }
  // The same as RunBlocking on one of several threads, in any order.
  virtual void RunRead(Work blocking, Work done) {
    RunBlocking(std::move(blocking), std::move(done));
  }
  // The engine could not be written. The node must stop, as its state has fallen behind its log.
  virtual void OnDiskFailure(const absl::Status& status) = 0;
  // A range change needs state that the store has lost. The replica applies nothing more.
  virtual void OnStateMissing(const absl::Status& status) = 0;
  // OK if this node's clock can be relied on.
  virtual absl::Status CheckServing() = 0;
  // Whether other nodes have confirmed the clock (cluster::ClockMonitor::confirmed).
  virtual bool IsClockConfirmed() = 0;
  // OK if such commands may be written to this node's disk.
  virtual absl::Status CheckWriting(Footprint footprint) = 0;
  // Nobody will ever read the keys of `span` again, and what they take on disk may be given back.
  virtual void OnCleared(const kv::Span& span) = 0;
  // Commands were applied that wrote, or removed, versions.
  virtual void OnVersionsChanged(kv::RangeId range, const mvcc::VersionChanges& changes) = 0;
  // Calls `done` with the ranges of this store that hold some of the request's keys, now or later.
  // `done` must not refer to the replica.
  virtual void FindRanges(kv::BatchRequest request,
                          absl::AnyInvocable<void(std::vector<kv::RangeInfo>)> done) = 0;
  // The engine holds the state of a range that was split off, and nobody serves it yet.
  virtual void OnSplit(Split split) = 0;
  // The command at `index` was applied, and no later one of the range has begun.
  virtual void OnAdminCommand(const AdminCommand& /*command*/, uint64_t /*index*/) {}
  // These transactions over several ranges have ended without settling all that they staged.
  virtual void OnLeftBehind(std::vector<kv::IntentInWay> /*intents*/) {}
  // A request begins to wait for an intent, whose transaction may have committed.
  virtual void OnIntentMet(const kv::IntentMet& /*met*/) {}
  // Asks gateways about a wait for reservations. Calls `done` as RunLater would, or never.
  using OnVerdict = absl::AnyInvocable<void(const kv::WaitVerdict&)>;
  virtual void ExamineWait(kv::WaitExam /*exam*/, OnVerdict /*done*/) {}
  // Asks a gateway which keys of a gap lock it has used. Calls `done` in the same way.
  using OnRecalled = absl::AnyInvocable<void(const std::vector<kv::Key>&)>;
  virtual void RecallGap(const kv::GapId& /*gap*/, OnRecalled /*done*/) {}
  // The store's closed timestamp: no write that starts now may get a timestamp at or below it.
  virtual kv::Timestamp ClosedTime() { return {}; }
  // Up to which time this replica has all writes, if it has applied the log up to `applied`.
  virtual kv::Timestamp ClosedTimeAt(uint64_t /*applied*/) { return {}; }
  // Whether the engine may hold a snapshot that the replica has not loaded yet.
  virtual bool IsInstallingSnapshot() { return false; }
  virtual void SendReadLease(kv::NodeId /*to*/, const ReadLeaseMessage& /*message*/) {}
  virtual void OnFollowerRead() {}
  // To the farthest node.
  virtual int64_t RoundTripNs() { return 0; }
  // The node is about to end: it serves on, hands leadership over, and does not ask for it again.
  virtual bool Leaves() = 0;
  // Whether `node` could serve at once if it led, as far as is known.
  virtual bool MayLead(kv::NodeId node) = 0;
  // `node` may be this one. Empty if it has no region, or that is not known.
  virtual std::string RegionOf(kv::NodeId node) = 0;
  // See LeaseNode::slow_links.
  virtual std::vector<kv::NodeId> SlowLinksOf(kv::NodeId /*node*/) { return {}; }
  // Whether `node` is another one that is known to have disk space and to take writes.
  virtual bool TakesWrites(kv::NodeId /*node*/) { return false; }
  // Whether `node` is another one that runs, and has no memory left for long keys.
  virtual bool RefusesLongKeys(kv::NodeId /*node*/) { return false; }
};

}  // namespace steno::range
