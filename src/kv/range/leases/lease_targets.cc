#include "kv/range/leases/lease_targets.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "kv/raft/config.h"

namespace steno::range {
namespace {

// Another replica that could serve at once if it led.
struct LeaseCandidate {
  kv::NodeId node;
  bool is_voter = false;  // else it is about to become one
  bool at_home = false;
  bool takes_writes = false;
  bool is_live = false;
  bool answered_lately = false;
  bool is_current = false;
  bool could_keep_lease = false;
  uint64_t match = 0;

  bool is_ready() const { return is_voter && is_current && takes_writes; }
  bool is_well_connected_voter() const { return is_voter && could_keep_lease; }
};

// The nodes of the range's replicas that reach a quorum of its voters without a slow link.
std::set<kv::NodeId> WellConnectedNodes(const RangeDescriptor& range, LeaseNodeLookup node_of) {
  std::map<kv::NodeId, std::vector<kv::NodeId>> slow_links;
  for (const ReplicaDescriptor& replica : range.replicas) {
    slow_links[replica.node] = node_of(replica.node).slow_links;
  }
  const auto voters = std::ranges::count_if(range.replicas, &ReplicaDescriptor::is_voter);
  std::set<kv::NodeId> nodes;
  for (const ReplicaDescriptor& from : range.replicas) {
    const auto reached = std::ranges::count_if(range.replicas, [&](const ReplicaDescriptor& to) {
      return to.is_voter() && std::ranges::count(slow_links.at(from.node), to.node) == 0 &&
             std::ranges::count(slow_links.at(to.node), from.node) == 0;
    });
    if (2 * reached > voters) nodes.insert(from.node);
  }
  return nodes;
}

std::vector<LeaseCandidate> LeaseCandidatesOf(const RangeView& view, int64_t now_ns,
                                              LeaseNodeLookup node_of) {
  const std::string& home = view.descriptor->goal.home;
  const int64_t lately_ns = raft::Config().lease_duration_ns;
  const std::set<kv::NodeId> well_connected = WellConnectedNodes(*view.descriptor, node_of);
  std::vector<LeaseCandidate> candidates;
  for (const ReplicaDescriptor& replica : view.descriptor->replicas) {
    const FollowerView* const follower = view.Follower(replica.id);
    if (follower == nullptr || (!replica.is_voter() && !replica.is_arriving())) continue;
    const LeaseNode node = node_of(replica.node);
    if (!node.may_lead) continue;
    const bool is_live = follower->IsLive(now_ns);
    candidates.push_back({.node = replica.node,
                          .is_voter = replica.is_voter(),
                          .at_home = !home.empty() && node.region == home,
                          .takes_writes = node.takes_writes,
                          .is_live = is_live,
                          .answered_lately = now_ns - follower->acked_sent_at_ns < lately_ns,
                          .is_current = is_live && !follower->lags && follower->IsNear(view.commit),
                          .could_keep_lease = well_connected.contains(replica.node),
                          .match = follower->match});
  }
  return candidates;
}

bool LeadsAtHome(const RangeView& view, LeaseNodeLookup node_of) {
  const std::string& home = view.descriptor->goal.home;
  const ReplicaDescriptor* const own = view.descriptor->Find(view.id);
  return !home.empty() && own != nullptr && node_of(own->node).region == home;
}

// If the links of all voters are slow, they are no reason to prefer one.
void DropBadlyConnected(const RangeView& view, TransferReason reason, LeaseNodeLookup node_of,
                        std::vector<LeaseCandidate>* candidates) {
  if (std::ranges::all_of(*candidates, &LeaseCandidate::could_keep_lease)) return;
  const ReplicaDescriptor* const own = view.descriptor->Find(view.id);
  const bool may_stay =
      (reason == TransferReason::kBalance || reason == TransferReason::kReturnHome) &&
      own != nullptr && WellConnectedNodes(*view.descriptor, node_of).contains(own->node);
  if (may_stay || std::ranges::any_of(*candidates, &LeaseCandidate::is_well_connected_voter)) {
    std::erase_if(*candidates, [](const LeaseCandidate& c) { return !c.could_keep_lease; });
  }
}

// For a lease that has to go, even if no voter is ready for it.
void KeepBestCandidates(std::vector<LeaseCandidate>* candidates) {
  if (candidates->empty()) return;
  const auto rank = [](const LeaseCandidate& c) {
    return std::tuple(c.answered_lately, c.takes_writes, c.at_home && c.is_current, c.match);
  };
  const auto best = rank(std::ranges::max(*candidates, {}, rank));
  std::erase_if(*candidates, [&](const LeaseCandidate& c) { return rank(c) < best; });
}

}  // namespace

std::vector<kv::NodeId> LeaseTargets(const RangeView& view, TransferReason reason, int64_t now_ns,
                                     LeaseNodeLookup node_of) {
  std::vector<LeaseCandidate> candidates = LeaseCandidatesOf(view, now_ns, node_of);
  DropBadlyConnected(view, reason, node_of, &candidates);
  const bool leads_at_home = LeadsAtHome(view, node_of);
  const auto keep = [&candidates](auto is_kept) {
    std::erase_if(candidates, [&](const LeaseCandidate& c) { return !is_kept(c); });
  };
  switch (reason) {
    case TransferReason::kBalance:
      keep([](const LeaseCandidate& c) { return c.is_ready(); });
      if (leads_at_home) {
        keep([](const LeaseCandidate& c) { return c.at_home; });
      } else if (std::ranges::any_of(candidates, &LeaseCandidate::at_home)) {
        candidates.clear();
      }
      break;
    case TransferReason::kReturnHome:
      keep([&](const LeaseCandidate& c) { return !leads_at_home && c.at_home && c.is_ready(); });
      break;
    case TransferReason::kMove: {
      // If the only one at home is a learner, it gets the lease when it replaces the leader.
      const auto holds_it_home = [&](const LeaseCandidate& c) {
        return c.at_home && c.is_live && (c.is_voter || leads_at_home);
      };
      const bool stays_home = std::ranges::any_of(candidates, holds_it_home);
      keep([&](const LeaseCandidate& c) { return c.is_voter && (c.at_home || !stays_home); });
      KeepBestCandidates(&candidates);
      break;
    }
    case TransferReason::kFullDisk:
      keep([](const LeaseCandidate& c) { return c.is_voter && c.takes_writes; });
      KeepBestCandidates(&candidates);
      break;
    case TransferReason::kEvacuate:
      keep([](const LeaseCandidate& c) { return c.is_voter; });
      KeepBestCandidates(&candidates);
      break;
  }
  std::vector<kv::NodeId> nodes;
  nodes.reserve(candidates.size());
  for (const LeaseCandidate& candidate : candidates) nodes.push_back(candidate.node);
  return nodes;
}

bool AnotherVoterCouldKeepLease(const RangeView& view, int64_t now_ns, LeaseNodeLookup node_of) {
  // A lease that lapses without slow links, as under overload, would lapse at any other node too.
  const ReplicaDescriptor* const own = view.descriptor->Find(view.id);
  if (own != nullptr && WellConnectedNodes(*view.descriptor, node_of).contains(own->node)) {
    return false;
  }
  return std::ranges::any_of(LeaseCandidatesOf(view, now_ns, node_of),
                             &LeaseCandidate::is_well_connected_voter);
}

}  // namespace steno::range
