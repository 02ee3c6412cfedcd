// The planner's steps for `local_reads`: a replica in each allowed region (stale), or on each
// allowed node (fresh). Non-voters fill the places that the voters leave.
#include <algorithm>
#include <string>
#include <tuple>

#include "kv/cluster/layout.h"

namespace steno::cluster {
namespace {

using kv::LocalReadMode;

// Whether a replica other than the one on `node` is in the node's region.
bool RegionHasAnother(const Layout::Range& range, const Layout::Node* node) {
  const auto is_near = [node](const Layout::Node* other) {
    return other != node && other->region == node->region;
  };
  return std::ranges::any_of(range.voters, is_near) ||
         std::ranges::any_of(range.non_voters, is_near);
}

bool WantsNonVoterOn(const Layout::Range& range, const Layout::Node* node) {
  if (!range.MayAdd(node)) return false;
  const LocalReadMode mode = range.goal().local_reads;
  if (mode != LocalReadMode::kStale) return mode == LocalReadMode::kFresh;
  return !node->region.empty() && !RegionHasAnother(range, node);
}

// Null if it stays.
const char* WhyNonVoterGoes(const Layout::Range& range, const Layout::Node* node) {
  if (!range.MayHold(node)) return "outside its regions";
  if (node->facts.leaving) return "decommission";
  if (node->facts.lost && range.Lags(node)) return "lost replica";
  if (node->facts.damaged || range.facts->corrupt == range.ReplicaOn(node)) {
    return "corrupt replica";
  }
  return WantsNonVoterOn(range, node) ? nullptr : "too many replicas";
}

// The least used of the nodes that can take a replica now and for which `fits` is true.
template <typename Fits>
Layout::Node* BestNonVoterTarget(Layout* layout, const Layout::Range& range, Fits fits) {
  const auto use = [](const Layout::Node& node) {
    return std::tuple(node.facts.disk_percent >= Layout::kDiskPercentToFill,
                      node.total[kCount] + node.non_voters);
  };
  Layout::Node* best = nullptr;
  for (Layout::Node& node : layout->nodes()) {
    if (!node.IsEligible() || node.learners >= Layout::kMoveSlots) continue;
    if (node.facts.disk_percent > Layout::kDiskPercentMax) continue;
    if (!range.MayAdd(&node) || range.HasNonVoter(&node) || !fits(node)) continue;
    if (best == nullptr || use(node) < use(*best)) best = &node;
  }
  return best;
}

void MoveNonVoterOffFullDisk(Layout* layout, Layout::Range* range) {
  for (Layout::Node* from : range->non_voters) {
    if (from->facts.disk_percent <= Layout::kDiskPercentMax) continue;
    Layout::Node* const to = BestNonVoterTarget(layout, *range, [from](const Layout::Node& node) {
      return node.region == from->region && node.HasRoom();
    });
    if (to != nullptr) return layout->AddNonVoter(range, from, to, "disk space");
  }
}

}  // namespace

void DropNonVoters(Layout* layout) {
  for (Layout::Range& range : layout->ranges()) {
    for (const Layout::Node* node : range.non_voters) {
      const char* const reason = range.busy ? nullptr : WhyNonVoterGoes(range, node);
      if (reason == nullptr) continue;
      layout->Give(&range, {.kind = Order::Kind::kRemove, .replica = range.ReplicaOn(node)},
                   reason);
    }
  }
}

void AddNonVoters(Layout* layout) {
  for (Layout::Range& range : layout->ranges()) {
    const LocalReadMode mode = range.goal().local_reads;
    if (range.busy || (mode != LocalReadMode::kStale && mode != LocalReadMode::kFresh)) continue;
    Layout::Node* const to = BestNonVoterTarget(layout, range, [&range](const Layout::Node& node) {
      return WantsNonVoterOn(range, &node);
    });
    if (to != nullptr) {
      layout->AddNonVoter(&range, nullptr, to, "local reads");
    } else {
      MoveNonVoterOffFullDisk(layout, &range);
    }
  }
}

}  // namespace steno::cluster
