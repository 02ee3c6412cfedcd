// ClusterFeatures: what a node may send and write, given the releases that the other nodes run.
//
// During a rolling upgrade a node must not use a request or an on-disk structure that an older peer
// cannot read. Every such decision goes through Has().
#pragma once

#include <cstdint>

namespace steno::kv {

enum class Feature : uint8_t {
  kSeveralRanges,   // splits, and intents for whole spans
  kWeakIsolation,   // CommitRequest::held, and write buffers that spill to disk
  kSortedRows,      // SortedRows in bulk writes, and SettleRequest
  kCommitNews,      // CommittedRequest
  kSstsInLog,       // SSTs as Raft commands
  kIntentTraces,    // traces of intents that another transaction has resolved
  kPlacement,       // the planner moves and merges ranges, and idle ranges are quiesced
  kClosedTime,      // leaseholders close timestamps, and followers serve reads below them
  kLeaderRepairs,   // the format is known to be older, so each leader repairs its own range
  kColumnReads,     // reads that rely on some columns only
  kReservations,    // ReserveRequest
  kSnapshotWindow,  // several chunks of a snapshot in flight
  kShortCommits,    // node batches, and replies before the quorum
  kSpareLocks,      // BatchRequest::locks_max
  kReservingReads,  // BatchRequest::queueing, and inquiries about reservations
  kVoterPairs,      // two voters join or leave a range in one change
  kFewerTrips,      // commits in node batches; BatchRequest::refreshes and companions; gap locks
  kPlacementGoals,  // tablespace records; goals and non-voters in range descriptors
};

// Thread-safe.
class ClusterFeatures {
 public:
  virtual ~ClusterFeatures() = default;
  virtual bool Has(Feature feature) const = 0;
};

// The features of a cluster in which every node runs this release.
inline const ClusterFeatures* AllFeatures() {
  struct All final : ClusterFeatures {
    bool Has(Feature) const override { return true; }
  };
  static const auto* const all = new All;
  return all;
}

}  // namespace steno::kv
