#include "kv/store/policies/home_leases.h"

#include <algorithm>
#include <utility>

namespace steno::store {
namespace {

// By then a new leader has heard from its followers, and knows if its predecessor drains.
constexpr int64_t kNewLeaderKnowsNs = 2'000'000'000;
// A transfer that fails stops writes for most of a second.
constexpr int64_t kAwaitedRetryNs = 3'000'000'000;

}  // namespace

void HomeLeases::NotePlacement(const range::RangeDescriptor& descriptor,
                               range::LeaseNodeLookup node_of, Range* known) {
  bool has_changed = known->home != descriptor.goal.home;
  known->home = descriptor.goal.home;
  const std::vector<raft::ReplicaId> before = std::exchange(known->voters, {});
  for (const range::ReplicaDescriptor& replica : descriptor.replicas) {
    if (!replica.is_voter()) continue;
    known->voters.push_back(replica.id);
    const bool is_new = std::ranges::count(before, replica.id) == 0;
    if (is_new && node_of(replica.node).region == known->home) has_changed = true;
  }
  if (!has_changed) return;
  known->is_awaited = true;
  known->transferred_ns.reset();
}

std::vector<kv::NodeId> HomeLeases::Observe(const range::RangeView& view, int64_t now_ns,
                                            range::LeaseNodeLookup node_of) {
  const range::RangeDescriptor& descriptor = *view.descriptor;
  Range& known = ranges_[view.range];
  NotePlacement(descriptor, node_of, &known);
  const auto is_at_home = [&](kv::NodeId node) { return node_of(node).region == known.home; };
  const range::ReplicaDescriptor* const own = descriptor.Find(view.id);
  const kv::NodeId leader = view.leads && own != nullptr ? own->node : view.leader_node;
  if (leader.valid() && is_at_home(leader)) {
    known.is_awaited = false;
    known.unfit_ns.clear();
    return {};
  }
  if (!view.leads) return {};
  if (std::exchange(known.term, view.term) != view.term) known.led_since_ns = now_ns;
  if (!known.is_awaited && now_ns - known.led_since_ns < kNewLeaderKnowsNs) return {};

  std::vector<kv::NodeId> nodes =
      range::LeaseTargets(view, range::TransferReason::kReturnHome, now_ns, node_of);
  for (const range::ReplicaDescriptor& replica : descriptor.replicas) {
    const bool is_fit = std::ranges::count(nodes, replica.node) > 0;
    if (!is_fit && replica.is_voter() && is_at_home(replica.node)) {
      known.unfit_ns[replica.node] = now_ns;
    }
  }
  // If the lease is here again, the home could not keep it.
  const int64_t retry_ns = known.is_awaited ? kAwaitedRetryNs : stable_ns_;
  if (known.transferred_ns.has_value() && now_ns - *known.transferred_ns < retry_ns) return {};
  if (known.is_awaited) return nodes;
  std::erase_if(nodes, [&](kv::NodeId node) {
    const auto unfit = known.unfit_ns.find(node);
    return unfit != known.unfit_ns.end() && now_ns - unfit->second < stable_ns_;
  });
  return nodes;
}

}  // namespace steno::store
