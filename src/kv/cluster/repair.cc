// The planner's steps that protect data: repair, decommissioning, goals, localities and full disks.
#include <algorithm>
#include <cstdlib>
#include <tuple>
#include <utility>

#include "kv/cluster/layout.h"

namespace steno::cluster {
namespace {

// Why a voter should go, the most urgent reason last.
enum class Defect : uint8_t { kNone, kOutside, kLeaving, kDamaged, kCorrupt, kLost };

// The leader may reach a node that the planner does not, and then nothing is lost.
Defect DefectOf(const Layout::Range& range, const Layout::Node* node) {
  const NodeFacts& facts = node->facts;
  if (range.Lags(node) && (facts.lost || (facts.damaged && facts.reachable))) return Defect::kLost;
  if (range.facts->corrupt.valid() && range.facts->corrupt == range.ReplicaOn(node)) {
    return Defect::kCorrupt;
  }
  if (facts.damaged) return Defect::kDamaged;
  if (facts.leaving) return Defect::kLeaving;
  return range.MayHold(node) ? Defect::kNone : Defect::kOutside;
}

const char* ReasonFor(Defect defect) {
  switch (defect) {
    case Defect::kNone:
      return "too many replicas";
    case Defect::kOutside:
      return "outside its regions";
    case Defect::kLeaving:
      return "decommission";
    case Defect::kDamaged:
    case Defect::kCorrupt:
      return "corrupt replica";
    case Defect::kLost:
      break;
  }
  return "lost replica";
}

// A damaged store is emptied only once all its ranges have dropped it, so they must agree on which
// node goes first. The highest does, and stays the highest as it loses replicas.
std::pair<int64_t, kv::NodeId> RebuildPriority(const Layout::Node* node) {
  if (!node->facts.damaged) return {INT64_MIN, {}};
  return {-std::ssize(node->ranges), node->facts.id};
}

// The voter that the range would miss least.
Layout::Node* WorstVoter(const Layout& layout, const Layout::Range& range) {
  return *std::ranges::max_element(range.voters, {}, [&](const Layout::Node* node) {
    return std::tuple(DefectOf(range, node), range.Lags(node), RebuildPriority(node),
                      -layout.Spread(range, node, node), node->facts.id != range.facts->leader,
                      node->total[kCount]);
  });
}

// The best node for a new replica, whether or not it has a free slot: a worse locality would only
// cause another move. `from` is the voter that it replaces, or null.
Layout::Node* BestTarget(Layout* layout, const Layout::Range& range, const Layout::Node* from) {
  const auto rank = [&](const Layout::Node& node) {
    return std::tuple(
        layout->Spread(range, &node, from), node.facts.disk_percent < Layout::kDiskPercentToFill,
        node.learners < Layout::kRepairSlots, range.HasNonVoter(&node), -node.total[kCount]);
  };
  Layout::Node* best = nullptr;
  for (Layout::Node& node : layout->nodes()) {
    if (!node.IsEligible() || !range.MayAdd(&node)) continue;
    if (best == nullptr || rank(node) > rank(*best)) best = &node;
  }
  return best;
}

// Whether the other voters all answer, and one of them has intact data. A damaged node still has
// its log, which counts for a quorum.
bool OthersSuffice(const Layout::Range& range, const Layout::Node* voter) {
  bool intact = false;
  for (const Layout::Node* other : range.voters) {
    if (other == voter) continue;
    if (range.Lags(other)) return false;
    intact = intact || !other->facts.damaged;
  }
  return intact;
}

bool KeepsQuorumWithout(const Layout::Range& range, const Layout::Node* voter) {
  const auto live = std::ranges::count_if(range.voters, [&](const Layout::Node* other) {
    return other != voter && !range.Lags(other);
  });
  return 2 * live > std::ssize(range.voters) - 1;
}

void AddMissingReplica(Layout* layout, Layout::Range* range, Layout::Node* target) {
  // A damaged node empties its store once all its replicas have successors.
  Layout::Node* next = nullptr;
  for (Layout::Node& node : layout->nodes()) {
    const bool can_start_over =
        node.facts.damaged && node.facts.reachable && !node.facts.leaving && range->MayHold(&node);
    if (can_start_over && (next == nullptr || RebuildPriority(&node) > RebuildPriority(next))) {
      next = &node;
    }
  }
  if (target == nullptr && next != nullptr && !range->Has(next)) {
    return layout->Move(range, nullptr, next, "missing replica");
  }
  if (target != nullptr && target->learners < Layout::kRepairSlots) {
    layout->Move(range, nullptr, target, "missing replica");
  }
}

// The failure of either of two nodes is an outage, so one alone is no less available.
bool IsOneOfTwoNodes(Layout* layout, const Layout::Range& range) {
  const auto staying = std::ranges::count(
      layout->nodes(), false, [](const Layout::Node& node) { return node.facts.leaving; });
  const auto stays = [](const Layout::Node* node) { return !node->facts.leaving; };
  return staying == 1 && range.voters.size() == 2 && range.facts->factor == kReplicationFactor &&
         std::ranges::any_of(range.voters, stays);
}

// Four voters in three zones lose their quorum with the zone that has two of them. So a
// range that spans zones goes from one odd number to the next in a single change.
bool ChangesInPairs(const Layout::Range& range) {
  const int64_t voters = std::ssize(range.voters);
  const auto is_elsewhere = [&](const Layout::Node* node) {
    return node->zone != range.voters[0]->zone;
  };
  return voters % 2 == 1 && std::abs(voters - range.facts->factor) >= 2 &&
         std::ranges::any_of(range.voters, is_elsewhere);
}

// Returns false if no node can be the second.
bool AddPair(Layout* layout, Layout::Range* range, Layout::Node* first) {
  Layout::Range grown = *range;
  grown.voters.push_back(first);
  Layout::Node* const second = BestTarget(layout, grown, nullptr);
  if (second == nullptr) return false;
  if (std::max(first->learners, second->learners) < Layout::kRepairSlots) {
    layout->Move(range, nullptr, first, "missing replica");
    layout->AddPartner(*range, second);
  }
  return true;
}

void RemoveSurplus(Layout* layout, Layout::Range* range, Layout::Node* worst) {
  if (!KeepsQuorumWithout(*range, worst)) return;
  layout->Remove(range, range->ReplicaOn(worst), ReasonFor(DefectOf(*range, worst)));
  if (!ChangesInPairs(*range)) return;
  Layout::Range rest = *range;
  rest.voters.erase(std::ranges::find(rest.voters, worst));
  Layout::Node* const second = WorstVoter(*layout, rest);
  // The two could pass the lease back and forth.
  if (second->facts.id == range->facts->leader) return;
  if (KeepsQuorumWithout(rest, second)) layout->AddPartner(*range, second);
}

// Whether the allowed nodes all have a voter already, so that nothing can replace one outside.
// ALTER TABLESPACE counts a lost node until it is decommissioned. So does this, if the range would
// otherwise be left with fewer than three voters.
bool FillsItsRegions(Layout* layout, const Layout::Range& range) {
  const auto is_inside = [&](const Layout::Node* node) { return range.MayHold(node); };
  const auto inside = std::ranges::count_if(range.voters, is_inside);
  return inside > 0 && std::ranges::none_of(layout->nodes(), [&](const Layout::Node& node) {
           const bool is_given_up = node.facts.lost && inside >= kReplicationFactor;
           return range.MayAdd(&node) && !is_given_up && !node.facts.leaving;
         });
}

// Whether the voter can go without a replacement.
bool MayGoUnreplaced(Layout* layout, const Layout::Range& range, const Layout::Node* voter) {
  if (!OthersSuffice(range, voter)) return false;
  return voter->facts.damaged || (voter->facts.leaving && IsOneOfTwoNodes(layout, range)) ||
         (!range.MayHold(voter) && FillsItsRegions(layout, range));
}

// A voter outside the regions still protects the data. So it waits for a node that is down for now,
// rather than crowd the zone or region of `target`.
bool AwaitsSaferTarget(Layout* layout, const Layout::Range& range, const Layout::Node* from,
                       const Layout::Node* target) {
  if (range.SurvivesWith(target, from)) return false;
  return std::ranges::any_of(layout->nodes(), [&](const Layout::Node& node) {
    const bool is_awaited = !node.facts.reachable && !node.facts.lost && !node.facts.leaving;
    return is_awaited && range.MayAdd(&node) && range.SurvivesWith(&node, from);
  });
}

void RepairRange(Layout* layout, Layout::Range* range) {
  Layout::Node* const worst = WorstVoter(*layout, *range);
  const Defect defect = DefectOf(*range, worst);
  const auto remove = [&] { layout->Remove(range, range->ReplicaOn(worst), ReasonFor(defect)); };
  if (range->voters.size() > range->facts->factor) return RemoveSurplus(layout, range, worst);
  // It goes first, because it might lead and then send its data to the new replica.
  if (defect == Defect::kCorrupt) {
    if (OthersSuffice(*range, worst)) remove();
    return;
  }
  const bool is_short = range->voters.size() < range->facts->factor;
  Layout::Node* const target =
      BestTarget(layout, *range, defect == Defect::kNone ? nullptr : worst);
  const bool may_pair = target != nullptr && defect == Defect::kNone && ChangesInPairs(*range);
  if (may_pair && AddPair(layout, range, target)) return;
  const bool relocates = target != nullptr && defect == Defect::kOutside;
  // The pair follows once all voters are inside.
  if (is_short && !(relocates && ChangesInPairs(*range))) AddMissingReplica(layout, range, target);
  if (range->busy || defect == Defect::kNone) return;
  if (target == nullptr) {
    if (MayGoUnreplaced(layout, *range, worst)) remove();
  } else if (target->learners < Layout::kRepairSlots &&
             !(relocates && AwaitsSaferTarget(layout, *range, worst, target))) {
    layout->Move(range, worst, target, ReasonFor(defect));
  }
}

// How many more failures the range survives. Nothing if it needs no repair.
std::optional<int64_t> RepairMargin(const Layout::Range& range) {
  int64_t sound = 0;
  bool needs_repair = range.voters.size() != range.facts->factor;
  for (const Layout::Node* node : range.voters) {
    const Defect defect = DefectOf(range, node);
    needs_repair = needs_repair || defect != Defect::kNone;
    sound += defect <= Defect::kLeaving ? 1 : 0;
  }
  if (!needs_repair) return std::nullopt;
  return sound - (std::ssize(range.voters) / 2 + 1);
}

// Whether the range would be stable if its voters that are down came back.
bool IsStableExceptForDownVoters(const Layout::Range& range) {
  Layout::Range rest = range;
  rest.voters.clear();
  for (Layout::Node* node : range.voters) {
    const bool is_down = !node->facts.reachable && range.Lags(node);
    if (!is_down || !range.MayHold(node)) rest.voters.push_back(node);
  }
  return range.voters.size() <= range.facts->factor && rest.IsStable();
}

// A voter that is down moves first, since that also makes the range safer.
void ImproveSpread(Layout* layout, Layout::Range* range, bool only_for_goal) {
  std::tuple<bool, int64_t, int64_t> best;
  std::pair<Layout::Node*, Layout::Node*> move;
  for (Layout::Node& to : layout->nodes()) {
    if (!to.HasRoom() || !range->MayAdd(&to)) continue;
    for (Layout::Node* from : range->voters) {
      const int64_t gain = layout->SpreadGain(*range, from, &to);
      if (only_for_goal && !Layout::IsGainForGoal(gain)) continue;
      const std::tuple rank(range->Lags(from), gain, from->total[kCount] - to.total[kCount]);
      if (gain <= 0 || (move.first != nullptr && rank <= best)) continue;
      best = rank;
      move = {from, &to};
    }
  }
  if (move.first != nullptr) layout->Move(range, move.first, move.second, "locality");
}

bool AnyHasRoom(Layout* layout) {
  return std::ranges::any_of(layout->nodes(), &Layout::Node::HasRoom);
}

void RelieveDisk(Layout* layout, Layout::Node* full) {
  // The report of its disk lags behind, so only a few ranges leave at a time.
  int moves = 0;
  for (Layout::Range* range : full->ranges) {
    // A replica on a disk that takes no writes soon counts for no quorum. So it leaves even if it
    // lags, if it frees no space, or if another voter is down.
    const bool may_leave = full->facts.accepts ? range->IsStable() && range->weights[kBytes] > 0
                                               : !range->busy && full->IsHealthy() &&
                                                     !range->facts->corrupt.valid() &&
                                                     range->voters.size() <= range->facts->factor;
    if (!may_leave) continue;
    Layout::Node* const to = BestTarget(layout, *range, full);
    if (to == nullptr || !to->HasRoom()) continue;
    if (layout->SpreadGain(*range, full, to) < 0 && full->facts.disk_percent < 100) continue;
    layout->Move(range, full, to, "disk space");
    if (++moves == Layout::kMoveSlots) return;
  }
}

}  // namespace

void PlanRepairs(Layout* layout) {
  std::vector<std::pair<int64_t, Layout::Range*>> due;
  for (Layout::Range& range : layout->ranges()) {
    const range::ReplicaDescriptor* const learner = range.descriptor().FindLearner();
    if (learner != nullptr && layout->Find(learner->node)->facts.leaving) {
      layout->Remove(&range, learner->id, "decommission");
    } else if (learner != nullptr && !range.MayHold(layout->Find(learner->node))) {
      layout->Remove(&range, learner->id, ReasonFor(Defect::kOutside));
    }
    if (range.busy) continue;
    if (const auto margin = RepairMargin(range)) due.emplace_back(*margin, &range);
  }
  std::ranges::sort(due);
  for (const auto& [margin, range] : due) RepairRange(layout, range);
}

void PlanSpread(Layout* layout) {
  for (Layout::Range& range : layout->ranges()) {
    // Distance can wait for a node that is down. A goal cannot, because a statement waits for it.
    const bool is_stable = range.IsStable();
    const bool may_improve = is_stable
                                 ? !layout->IsBestSpread(range)
                                 : !range.goal().empty() && IsStableExceptForDownVoters(range);
    if (!may_improve) continue;
    if (!AnyHasRoom(layout)) return;
    ImproveSpread(layout, &range, /*only_for_goal=*/!is_stable);
  }
}

void RelieveDisks(Layout* layout) {
  for (Layout::Node& node : layout->nodes()) {
    if (node.facts.disk_percent > Layout::kDiskPercentMax && AnyHasRoom(layout))
      RelieveDisk(layout, &node);
  }
}

}  // namespace steno::cluster
