#include "kv/cluster/planner.h"

#include <algorithm>

#include "kv/cluster/layout.h"

namespace steno::cluster {
namespace {

// Descriptors that one plan updates only for their replication factor.
constexpr int kFactorUpdatesMax = 64;

// A leader needs the factor to report missing replicas.
void PlanFactors(Layout* layout) {
  int updates = 0;
  for (Layout::Range& range : layout->ranges()) {
    if (range.busy || FactorOf(range.descriptor()) == range.facts->factor) continue;
    layout->Give(&range, {.kind = Order::Kind::kBump}, "replication factor");
    if (++updates == kFactorUpdatesMax) return;
  }
}

}  // namespace

Plan PlanEndsOfMerges(const PlannerInput& input) {
  Layout layout(input);
  FinishMerges(&layout, input.now);
  return layout.TakePlan();
}

Plan MakePlan(const PlannerInput& input) {
  Layout layout(input);
  FinishMerges(&layout, input.now);
  PlanGoals(&layout);
  PlanRepairs(&layout);
  DropNonVoters(&layout);
  PlanFactors(&layout);
  if (input.has_all_ranges) PlanSpread(&layout);
  RelieveDisks(&layout);
  AddNonVoters(&layout);
  if (!input.has_all_ranges) return layout.TakePlan();
  PlanLoads(&layout, input);
  StartMerges(&layout, input.merged_bytes_max);
  // It would move full ranges to even out what the moves of an empty one are about to.
  const bool load_waits =
      std::ranges::any_of(input.loads, [](const auto& load) { return load.second.waits; });
  if (!load_waits) PlanBalance(&layout);
  return layout.TakePlan();
}

}  // namespace steno::cluster
