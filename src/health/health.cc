#include "health/health.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "kv/api/keys.h"
#include "kv/cluster/availability.h"
#include "kv/cluster/placement.h"

namespace steno::health {
namespace {

struct Witness {
  kv::NodeId node;
  const ReplicaReport* report = nullptr;

  const range::RangeDescriptor& descriptor() const { return report->descriptor; }
};
// The reports of each range, the most authoritative first.
using Witnesses = std::map<kv::RangeId, std::vector<Witness>>;

struct Liveness {
  size_t members = 0;
  std::set<kv::NodeId> running;
  std::set<kv::NodeId> unreported;  // a subset of `running`
};

bool HasSpan(const range::RangeDescriptor& descriptor) {
  return !descriptor.span.end.empty();
}

Witnesses CollectWitnesses(const std::vector<NodeFacts>& nodes) {
  Witnesses ranges;
  for (const NodeFacts& node : nodes) {
    if (!node.replicas.has_value()) continue;
    for (const ReplicaReport& report : *node.replicas) {
      if (report.descriptor.replicas.empty()) continue;
      ranges[report.descriptor.id].push_back({node.node, &report});
    }
  }
  for (auto& [id, witnesses] : ranges) {
    std::ranges::sort(witnesses, std::greater(), [](const Witness& one) {
      return std::tuple(one.report->serves, one.descriptor().generation, one.report->leader);
    });
  }
  return ranges;
}

// A store keeps the replica of a range that was merged away until it learns of the merge.
void RemoveMergedRanges(Witnesses* ranges) {
  std::vector<const range::RangeDescriptor*> by_start;
  by_start.reserve(ranges->size());
  for (const auto& [id, witnesses] : *ranges) by_start.push_back(&witnesses[0].descriptor());
  std::ranges::sort(by_start, [](const auto* a, const auto* b) {
    return std::tie(a->span.start, b->generation) < std::tie(b->span.start, a->generation);
  });
  std::vector<const range::RangeDescriptor*> overlapping;
  for (const range::RangeDescriptor* next : by_start) {
    std::erase_if(overlapping, [&](const auto* one) { return one->span.end <= next->span.start; });
    if (std::ranges::any_of(overlapping, [&](const auto* one) { return one->Supersedes(*next); })) {
      ranges->erase(next->id);
    }
    overlapping.push_back(next);
  }
}

// A frozen range serves nobody, but only for a moment if its neighbor can finish the merge.
bool IsBeingMerged(const ReplicaReport& report, const Witnesses& ranges) {
  if (!report.leader || !report.descriptor.frozen.has_value()) return false;
  const auto left = ranges.find(report.descriptor.frozen->left);
  return left != ranges.end() && left->second[0].report->leader;
}

bool DoAllKnowTheVoters(const std::vector<Witness>& witnesses) {
  const range::RangeDescriptor& newest = witnesses[0].descriptor();
  return !HasSpan(newest) || std::ranges::all_of(witnesses, [&newest](const Witness& one) {
    const range::ReplicaDescriptor* const replica = newest.FindNode(one.node);
    return one.report->leader || !HasSpan(one.descriptor()) || replica == nullptr ||
           replica->non_voter ||
           cluster::CountVoters(one.descriptor()) >= cluster::CountVoters(newest);
  });
}

RangeState StateOfUnserved(const range::RangeDescriptor& descriptor, const Liveness& liveness) {
  const bool may_be_served = std::ranges::any_of(descriptor.replicas, [&](const auto& replica) {
    return !replica.non_voter && liveness.unreported.contains(replica.node);
  });
  if (!cluster::HasQuorum(descriptor, liveness.running)) return RangeState::kNoQuorum;
  return may_be_served ? RangeState::kUnknown : RangeState::kNoLeaseholder;
}

RangeHealth AssessRange(const std::vector<Witness>& witnesses, const Witnesses& ranges,
                        const Liveness& liveness) {
  const ReplicaReport& best = *witnesses[0].report;
  RangeHealth range{.descriptor = best.descriptor};
  for (const range::ReplicaDescriptor& replica : best.descriptor.replicas) {
    if (replica.is_voter() && !liveness.running.contains(replica.node)) ++range.voters_down;
  }
  const bool is_merging =
      IsBeingMerged(best, ranges) && cluster::HasQuorum(best.descriptor, liveness.running);
  if (!best.serves && !is_merging) {
    range.state = StateOfUnserved(best.descriptor, liveness);
    range.voters_wanted = cluster::CountVoters(best.descriptor);
    range.voters_current = range.voters_wanted - range.voters_down;
    return range;
  }
  range.leaseholder = witnesses[0].node;
  range.voters_wanted = best.voters_wanted;
  // A leader takes a moment to miss a follower.
  range.voters_current =
      std::min(best.voters_current, cluster::CountVoters(best.descriptor) - range.voters_down);
  if (range.voters_current < range.voters_wanted) {
    range.state = RangeState::kUnderReplicated;
  } else if (best.descriptor.replication_factor != 0 && range.NodesNeeded() > liveness.members) {
    range.state = RangeState::kTooFewNodes;
  } else {
    range.state = DoAllKnowTheVoters(witnesses) ? RangeState::kHealthy : RangeState::kAddingReplica;
  }
  return range;
}

// The running nodes in each location of one tier.
using LocalityTier = std::map<std::string, std::set<kv::NodeId>>;

// The widest first. Only nodes that the goal allows count.
std::vector<LocalityTier> TiersOf(const std::vector<NodeFacts>& nodes,
                                  const kv::PlacementGoal& goal) {
  std::vector<std::string> localities;
  localities.reserve(nodes.size());
  for (const NodeFacts& node : nodes) localities.push_back(node.locality);
  localities = cluster::WithLikelyRegions(std::move(localities));
  std::vector<LocalityTier> tiers;
  for (size_t n = 0; n < nodes.size(); ++n) {
    const NodeFacts& node = nodes[n];
    if (!node.running || !goal.Allows(kv::RegionOf(node.locality))) continue;
    const std::vector<std::string_view> locations = cluster::LocationsOf(localities[n]);
    tiers.resize(std::max(tiers.size(), locations.size()));
    for (size_t i = 0; i < locations.size(); ++i)
      tiers[i][std::string(locations[i])].insert(node.node);
  }
  return tiers;
}

std::string_view CriticalLocationOf(const range::RangeDescriptor& descriptor,
                                    const std::vector<LocalityTier>& tiers) {
  const int64_t voters = cluster::CountVoters(descriptor);
  const int64_t dispensable = (voters - 1) / 2;
  for (const LocalityTier& tier : tiers) {
    int64_t places = 0;
    std::string_view critical;
    for (const auto& [location, nodes] : tier) {
      places += std::min<int64_t>(std::ssize(nodes), dispensable);
      const auto held = std::ranges::count_if(descriptor.replicas, [&](const auto& replica) {
        return replica.is_voter() && nodes.contains(replica.node);
      });
      if (held > dispensable) critical = location;
    }
    if (places >= voters) return critical;
  }
  return {};
}

std::optional<kv::PlacementViolation> ViolationOf(const RangeHealth& range,
                                                  const kv::NodeLocations& locations) {
  const range::RangeDescriptor& descriptor = range.descriptor;
  if (descriptor.goal.empty() && !descriptor.unplaced) return std::nullopt;
  auto violation = locations.Check(descriptor.goal, descriptor.Info(range.leaseholder));
  if (violation.has_value() || !descriptor.unplaced) return violation;
  return kv::PlacementViolation{kv::PlacementViolation::Kind::kPending,
                                "it was recovered, and takes no rows until it is placed"};
}

}  // namespace

std::string_view NameOf(RangeState state) {
  constexpr std::string_view kNames[] = {"no quorum",        "no leaseholder", "unknown",
                                         "under-replicated", "too few nodes",  "adding a replica",
                                         "healthy"};
  return kNames[static_cast<size_t>(state)];
}

uint32_t RangeHealth::NodesNeeded() const {
  return descriptor.id.value() == 1 ? cluster::kReplicationFactor : cluster::FactorOf(descriptor);
}

size_t ClusterHealth::Count(RangeState state) const {
  return static_cast<size_t>(std::ranges::count(ranges, state, &RangeHealth::state));
}

size_t ClusterHealth::Count(kv::PlacementViolation::Kind kind) const {
  return static_cast<size_t>(std::ranges::count_if(ranges, [kind](const RangeHealth& range) {
    return range.violation.has_value() && range.violation->kind == kind;
  }));
}

size_t ClusterHealth::CountPoorlySpread() const {
  return static_cast<size_t>(std::ranges::count_if(
      ranges, [](const RangeHealth& range) { return !range.critical_location.empty(); }));
}

size_t ClusterHealth::CountUnavailable() const {
  return static_cast<size_t>(std::ranges::count_if(ranges, &RangeHealth::is_unavailable)) +
         (complete ? uncovered.size() : 0);
}

size_t ClusterHealth::CountUnknown() const {
  return Count(RangeState::kUnknown) + (complete ? 0 : uncovered.size());
}

bool ClusterHealth::HasLostCatalog() const {
  if (!ranges.empty() && ranges[0].descriptor.id.value() == 1)
    return ranges[0].state == RangeState::kNoQuorum;
  return complete;
}

ClusterHealth Assess(const std::vector<NodeFacts>& nodes, kv::NodeRecords records) {
  Liveness liveness{.members = nodes.size(), .running = {}, .unreported = {}};
  for (const NodeFacts& node : nodes) {
    if (node.running) liveness.running.insert(node.node);
    if (node.running && !node.replicas.has_value()) liveness.unreported.insert(node.node);
  }
  Witnesses ranges = CollectWitnesses(nodes);
  RemoveMergedRanges(&ranges);
  std::map<std::vector<std::string>, std::vector<LocalityTier>> tiers;  // by allowed regions
  ClusterHealth health;
  health.locations = kv::NodeLocations(std::move(records));
  health.running = liveness.running;
  health.complete = !liveness.running.empty() && liveness.unreported.empty();
  health.ranges.reserve(ranges.size());
  std::vector<kv::Span> spans;
  spans.reserve(ranges.size());
  for (const auto& [id, witnesses] : ranges) {
    RangeHealth& range = health.ranges.emplace_back(AssessRange(witnesses, ranges, liveness));
    const kv::PlacementGoal& goal = range.descriptor.goal;
    if (range.state == RangeState::kHealthy && goal.survive == kv::Survive::kUnset) {
      const auto [allowed, is_new] = tiers.try_emplace(goal.regions);
      if (is_new) allowed->second = TiersOf(nodes, goal);
      range.critical_location = CriticalLocationOf(range.descriptor, allowed->second);
    }
    range.violation = ViolationOf(range, health.locations);
    if (HasSpan(witnesses[0].descriptor())) spans.push_back(witnesses[0].descriptor().span);
  }
  if (spans.size() == ranges.size()) health.uncovered = cluster::UncoveredSpans(std::move(spans));
  return health;
}

}  // namespace steno::health
