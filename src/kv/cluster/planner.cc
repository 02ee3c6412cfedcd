#include "kv/cluster/planner.h"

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

Plan MakePlan(const PlannerInput& input) {
  Layout layout(input);
  FinishMerges(&layout, input.now);
  PlanRepairs(&layout);
  PlanFactors(&layout);
  if (!input.has_all_ranges) return layout.TakePlan();
  PlanSpread(&layout);
  StartMerges(&layout, input.merged_bytes_max);
  PlanBalance(&layout);
  return layout.TakePlan();
}

}  // namespace steno::cluster
