// Lease: until when, and up to which time, this replica may answer reads and accept commits.
//
// The leaseholder is the Raft leader; Raft counts two things for it (raft/core.h):
//   - a real-time lease: while now < LeaseExpiresAt no other replica can have been elected;
//   - lease_until: the highest HLC time that leaders may serve, which only grows, and which a
//     quorum has persisted before it is used.
// A new leader learns from its votes the highest lease_until of all before it. It serves nothing
// until its clock has reached that, and then writes only above it: no write can slip below a read
// that an earlier leader served, whatever the clocks of the two say. This also holds over restarts
// of the whole cluster, as lease_until is on disk.
//
//   old leader   ──reads ≤ lease_until──┤crash
//   new leader            elected ──► waits until clock ≥ lease_until ──► low water mark, serves
//
// A leader that hands leadership over says up to which time it has really served (ServedUntil), and
// its successor begins there at once (raft/core.h, "hand-over"). Everything here that speaks of the
// inherited lease_until then means that time. It is one that a clock has shown, so the successor
// takes it into its own clock as it does with the time of any message, and waits only where that is
// refused. Reads from then on stand in the successor's own timestamp cache, over a low-water mark
// that stands for all before.
//
// What an earlier leader wrote is at or below the time that this one began above, and may have been
// acknowledged before a transaction began whose read timestamp is lower still: clocks that were
// ahead by more than their bound, and agreed about it, leave such versions to those who come after
// them. So versions up to there are uncertain for every reader (UncertainUntil). Where clocks are
// healthy that concerns the few transactions that are older than the lease. A transfer or a split
// between healthy clocks continues the service, so the successor keeps its predecessor's bound, and
// long transactions do not notice that a range has moved.
//
// The leader extends lease_until ahead of its clock in coarse steps (an extension costs every
// replica an fsync), but not so far that a successor would have to wait for much longer than the
// real lease lasts anyway. Schema leases end with lease_until, so while distant gateways ask for
// them it is kept further ahead (ADR 8). Thread-compatible.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "kv/concurrency/concurrency_manager.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/raft/core.h"
#include "kv/range/leases/read_leases.h"

namespace steno::range {

class ReplicaHost;
struct RangeDescriptor;

class Lease {
 public:
  // How little of it may be left, beyond max_offset: a request's timestamp may be that far ahead of
  // this clock. And for how long an extension lasts until then.
  static constexpr int64_t kSpareUs = 150'000;
  static constexpr int64_t kStepUs = 500'000;

  // Only the options in `parts` need to be constructed yet.
  explicit Lease(const ReplicaParts& parts);

  // Takes up a new lease where possible. True if requests may be served now.
  bool Serves();
  // The highest timestamp that may be read or written now. Zero unless Serves().
  kv::Timestamp Until() const { return kv::Timestamp(raft_->QuorumLeaseUntil()); }
  // The highest timestamp that an earlier leader may have written at. REQUIRES: Serves().
  kv::Timestamp BeganAbove() const { return began_above_; }
  // Versions up to this are uncertain for every reader. REQUIRES: it has served in this term.
  kv::Timestamp UncertainUntil() const { return uncertain_until_; }
  // The leader of the term before `term` has transferred the lease, with these two values.
  void OnTransfer(uint64_t term, kv::Timestamp served_until, kv::Timestamp uncertain_until);
  // For the successor: no leader has read or written above it. Zero where this one has not served
  // in its term, and does not know. REQUIRES: it serves no more.
  kv::Timestamp ServedUntil() const;
  // Extends lease_until where due. Called by each tick of a leader that may serve.
  void Extend();
  // Called by each tick of a leader. True if the lease has lapsed now, and has kept lapsing for
  // seconds because a quorum answers too late; then again after each election timeout.
  bool TickAndCheckLapses();
  // Returns the value that lease_until should have now, given that it is `current`.
  static uint64_t Extended(uint64_t current, const hlc::HybridClock& clock,
                           int64_t spare_us = kSpareUs);
  // For the next seconds, extends lease_until so early that a gateway at this distance learns of it
  // before the previous value is of no more use.
  void ReachFar(int64_t round_trip_ns);
  // The range must stay awake meanwhile: the store extends quiescent ones all alike.
  bool ReachesFar() const {
    return far_until_ns_ != INT64_MIN && clock_->clock().MonotonicNs() < far_until_ns_;
  }
  // Serves nobody until the entry at `index` is applied, or the term ends.
  void SuspendUntilApplied(uint64_t index) { suspended_ = {raft_->term(), index}; }
  // Acts as if an earlier leader had served up to `ts`: for keys that a merge adds.
  void RaiseFloor(kv::Timestamp ts);

  // Clients may know of writes up to this timestamp that are not applied here yet (ADR 22).
  kv::Timestamp answered_early() const { return answered_early_; }
  void NoteEarlyAnswer(kv::Timestamp ts) { answered_early_ = std::max(answered_early_, ts); }

  ReadLeases& read_leases() { return read_leases_; }
  const ReadLeases& read_leases() const { return read_leases_; }
  // Transfers leadership as soon as no follower has a read lease, because a successor that is
  // handed the lease would not wait for them. Gives up after `until_ns`.
  void TransferTo(raft::ReplicaId successor, int64_t until_ns) {
    transfer_ = {successor, until_ns};
  }
  // Returns true if it has started the transfer in Raft.
  bool ContinueTransfer();
  // Tells Raft which voters should win an election. Called by each tick.
  void PreferHome(const RangeDescriptor& current, ReplicaHost* host, int64_t now_ns);

 private:
  raft::Core* const raft_;
  hlc::HybridClock* const clock_;
  concurrency::ConcurrencyManager* const concurrency_;
  uint64_t serving_term_ = 0;
  kv::Timestamp began_above_;
  kv::Timestamp uncertain_until_;
  std::pair<uint64_t, kv::Timestamp> transferred_;  // term, and uncertain_until_ for it
  std::pair<uint64_t, uint64_t> suspended_;         // term and index
  kv::Timestamp answered_early_;
  int64_t far_spare_us_ = kSpareUs;
  int64_t far_until_ns_ = INT64_MIN;
  // A series of lapses, which ends once the lease has been held for an election timeout.
  struct Lapses {
    uint64_t term = 0;
    int ticks = 0;       // since the first lapse
    int held_ticks = 0;  // since the last one
  };
  Lapses lapses_;
  ReadLeases read_leases_;
  std::pair<raft::ReplicaId, int64_t> transfer_;  // the arguments of TransferTo
  // The descriptor's generation at the last PreferHome, and when the next is due.
  std::pair<uint64_t, int64_t> preferred_ = {0, INT64_MIN};
};

}  // namespace steno::range
