// LoadBalancer: spreads the work of ranges over the nodes. It samples requests, splits ranges
// (split_queue.h) and transfers leadership (kv/cluster/leader_spread.h, home_leases.h).
//
// Shards may call IsSampled, Note, NoteCommit, Spent and PauseTransfers, and any thread NoteSent.
// All else is exclusive work.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "kv/store/policies/gateway_tracker.h"
#include "kv/store/policies/home_leases.h"
#include "kv/store/policies/partner_tracker.h"
#include "kv/store/policies/split_queue.h"
#include "kv/store/store_parts.h"

namespace steno::store {

class LoadBalancer {
 public:
  explicit LoadBalancer(const StoreParts& parts);

  // Whether to measure the next request: then call Note() before it, and Spent() after it.
  bool IsSampled() { return split_queue_.IsSampled(); }
  void Note(const kv::BatchRequest& request, kv::NodeId gateway);
  void Spent(kv::RangeId range, int64_t ns);
  uint32_t LoadOf(kv::RangeId range) const { return split_queue_.LoadOf(range); }
  // For every request; it counts those that commit.
  void NoteCommit(const kv::BatchRequest& request, kv::NodeId gateway);
  // The same for every request that this node's gateway sends to another node.
  void NoteSent(const kv::BatchRequest& request);
  // The node that sends nearly all requests of the range or its family, else the one that leads its
  // partner (partner_tracker.h); invalid if there is neither.
  kv::NodeId PreferredNodeOf(kv::RangeId range) const;
  // The ranges that need a Tick() every second even if they are quiescent, because they are read.
  std::vector<kv::RangeId> RangesInUse();

  // About once a second: Tick() for each range that this node serves, Forget() for the others, and
  // then ReturnLeases(), ShedLeases() and SpreadLeaders().
  void Tick(const range::Replica& replica);
  void Forget(kv::RangeId range);
  // Call it before the range's replica is removed.
  void ForgetReplica(kv::RangeId range);
  // `sync` brings the lease of a quiescent replica up to date.
  void SpreadLeaders(absl::FunctionRef<void(kv::RangeId)> sync);
  // Transfers leases to their homes. `wake` ends the quiescence of a replica.
  void ReturnLeases(absl::FunctionRef<void(kv::RangeId)> sync,
                    absl::FunctionRef<void(kv::RangeId)> wake);
  // Transfers leases to sound nodes if this one is impaired (impairment.h). None leaves its home.
  void ShedLeases(absl::FunctionRef<void(kv::RangeId)> sync,
                  absl::FunctionRef<void(kv::RangeId)> wake);
  // Pauses transfers, because what this node leads has just changed.
  void PauseTransfers();
  // Transfers leadership to a node that has space, if this node's disk is full.
  void LeaveFullDisk(range::Replica* replica);

 private:
  bool HasOtherLeaders() const;
  std::optional<cluster::Gateway> GatewayOf(kv::RangeId range) const;
  // The ranges that could be transferred. Nothing while a transfer is in progress.
  std::optional<std::vector<cluster::LedRange>> LedRanges(absl::FunctionRef<void(kv::RangeId)> sync,
                                                          range::LeaseNodeLookup node_of);
  // Transfers the ranges, and counts that for the next choice.
  void Transfer(const cluster::HandOver& next, std::vector<cluster::LedRange>* led,
                cluster::Share* taker);

  const StoreParts& parts_;
  // Shards hold it to change what follows. Exclusive work needs it only for what NoteSent changes.
  absl::Mutex shards_mu_;
  SplitQueue split_queue_;
  GatewayTracker gateways_{SplitQueue::kSampledOf};
  PartnerTracker partners_;
  HomeLeases home_leases_;
  // As found by the last SpreadLeaders.
  std::map<kv::RangeId, kv::NodeId> family_gateways_;
  std::map<kv::RangeId, int64_t> used_ns_;
  int64_t next_transfer_ns_ = 0;
};

}  // namespace steno::store
