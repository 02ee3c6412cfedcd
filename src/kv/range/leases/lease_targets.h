// Which replicas may take a range's lease. Every transfer chooses among them. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "kv/range/range_view.h"

namespace steno::range {

enum class TransferReason : uint8_t {
  // Load, partners or clients. It never leaves the home, and never returns there.
  kBalance,
  // The leaseholder is outside the home.
  kReturnHome,
  // The leaseholder's replica is to be removed. It leaves the home only if nothing is left there.
  kMove,
  // These two prefer the home, but do not wait for it.
  kFullDisk,
  kEvacuate,  // the node drains, or its clock or its data cannot be relied on
};

struct LeaseNode {
  bool may_lead = false;
  bool takes_writes = false;
  std::string region = {};  // empty: not known
  // The nodes that it reaches too slowly to keep a lease, or not at all. Either end may report it.
  std::vector<kv::NodeId> slow_links = {};
};
// Also called for the view's own node, of which only the region matters.
using LeaseNodeLookup = absl::FunctionRef<LeaseNode(kv::NodeId)>;

// Returns the nodes of the voters that suit `reason` best, in the descriptor's order. Empty unless
// the view is a leader's. A voter whose links to a quorum are slow is a target only if the lease
// has no better place.
std::vector<kv::NodeId> LeaseTargets(const RangeView& view, TransferReason reason, int64_t now_ns,
                                     LeaseNodeLookup node_of);
// Whether another voter may lead, and reaches a quorum quickly enough to keep the lease.
bool AnotherVoterCouldKeepLease(const RangeView& view, int64_t now_ns, LeaseNodeLookup node_of);

}  // namespace steno::range
