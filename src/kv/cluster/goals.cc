// The planner's step that copies goals into descriptors. All other steps follow the descriptor's
// goal, so a range gets narrower regions before it leaves the old ones, and wider ones before it
// enters the new ones.
#include <utility>

#include "kv/api/keys.h"
#include "kv/cluster/layout.h"

namespace steno::cluster {
namespace {

constexpr int kGoalUpdatesMax = 256;

// What the range's descriptor should say of its goal, in the form of Order::other.
range::RangeDescriptor GoalFieldsFor(Layout* layout, const Layout::Range& range) {
  range::RangeDescriptor fields;
  fields.goal = range.facts->goal;
  fields.goal_as_of = range.facts->goal_as_of;
  const range::RangeDescriptor& before = range.descriptor();
  for (const range::ReplicaDescriptor& replica : before.replicas) {
    const auto& region = layout->Find(replica.node)->region;
    // A node that has come back in another region with an empty store gets no right to the rows.
    const bool has_rows_there = before.unplaced || before.MayRunIn(replica, region);
    if (has_rows_there && !fields.goal.Allows(region)) fields.replicas.push_back(replica);
  }
  fields.unplaced = before.unplaced && !fields.replicas.empty();
  return fields;
}

}  // namespace

void PlanGoals(Layout* layout) {
  int updates = 0;
  for (Layout::Range& range : layout->ranges()) {
    const range::RangeDescriptor& descriptor = range.descriptor();
    if (range.facts->goal_as_of.empty()) continue;
    // Range 1 tells a recovery that the cluster has tablespaces, even if theirs are all lost.
    const bool is_unmarked =
        descriptor.span.start == kv::keys::kGlobalMin && descriptor.goal_as_of.empty();
    // After two changes the goal may be the same again, and an order for the first still arrive.
    const bool is_unfenced =
        !descriptor.goal.regions.empty() && descriptor.goal_as_of < range.facts->goal_written;
    const bool differs = range.facts->goal != descriptor.goal || is_unmarked || is_unfenced;
    if (!differs && !descriptor.unplaced) continue;
    range::RangeDescriptor fields = GoalFieldsFor(layout, range);
    if (!differs && fields.unplaced) continue;
    // It does not wait for a move, whose target the new goal may rule out.
    range.busy = true;
    const Layout::Node* const leader = layout->Find(range.facts->leader);
    if (descriptor.frozen.has_value() || leader == nullptr || !leader->facts.reachable) continue;
    if (++updates > kGoalUpdatesMax) continue;
    layout->Give(&range, {.kind = Order::Kind::kSetGoal, .other = std::move(fields)}, "goal");
  }
}

}  // namespace steno::cluster
