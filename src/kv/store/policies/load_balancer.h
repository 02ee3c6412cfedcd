// LoadBalancer: spreads the work of ranges over the nodes. It samples requests, splits ranges
// (split_queue.h) and transfers leadership (kv/cluster/leader_spread.h).
//
// Shards may call IsSampled, Note, NoteCommit, Spent and PauseTransfers, and any thread NoteSent.
// All else is exclusive work.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "kv/store/policies/companions.h"
#include "kv/store/policies/gateways.h"
#include "kv/store/policies/split_queue.h"
#include "kv/store/policies/usage.h"
#include "kv/store/policies/write_partners.h"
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
  // partner (write_partners.h); invalid if there is neither.
  kv::NodeId PreferredNodeOf(kv::RangeId range) const;
  // The ranges that need a Tick() every second even if they are quiescent, because they are read.
  std::vector<kv::RangeId> RangesInUse();

  // About once a second: Tick() for each range that this node serves, Forget() for the others, and
  // then SpreadLeaders().
  void Tick(const range::Replica& replica);
  void Forget(kv::RangeId range);
  // `sync` brings the lease of a quiescent replica up to date.
  void SpreadLeaders(absl::FunctionRef<void(kv::RangeId)> sync);
  // Pauses transfers, because what this node leads has just changed.
  void PauseTransfers();
  // Transfers leadership to a node that has space, if this node's disk is full.
  void LeaveFullDisk(range::Replica* replica);

 private:
  bool HasOtherLeaders() const;
  std::optional<cluster::Gateway> GatewayOf(kv::RangeId range) const;
  // Transfers the ranges, and counts that for the next choice.
  void Transfer(const cluster::HandOver& next, std::vector<cluster::LedRange>* led,
                cluster::Share* taker);

  const StoreParts& parts_;
  absl::Mutex shards_mu_;  // shards hold it to change what follows
  SplitQueue split_queue_;
  Gateways gateways_;
  WritePartners partners_;
  Companions companions_;
  Usage usage_;
  // As found by the last SpreadLeaders.
  std::map<kv::RangeId, kv::NodeId> family_gateways_;
  std::map<kv::RangeId, int64_t> used_ns_;
  int64_t next_transfer_ns_ = 0;
};

}  // namespace steno::store
