// The planner's step that places empty ranges before a load fills them.
#include <algorithm>
#include <cstdint>
#include <utility>

#include "kv/cluster/layout.h"

namespace steno::cluster {
namespace {

// Hundredths of a core. A node that is this much busier than another does not take its place.
constexpr int64_t kBusierBy = 20;

// Returns the bytes and the replicas that the node has besides `range`. Bytes count in steps of
// half the load, since a smaller difference is not worth a move.
std::pair<int64_t, int64_t> UseBesides(const Layout::Range& range, int64_t load_bytes,
                                       const Layout::Node* node) {
  int64_t bytes = node->total[kBytes] * Layout::kBytesUnit + node->expected_bytes;
  int64_t replicas = node->total[kCount];
  if (range.Has(node)) {
    bytes -= range.weights[kBytes] * Layout::kBytesUnit + range.expected_bytes;
    --replicas;
  }
  return {bytes / std::max<int64_t>(load_bytes / 2, 1), replicas};
}

// Returns whether a replica should go to a less used node, and orders that if it can move now.
bool MoveForLoad(Layout* layout, Layout::Range* range, int64_t load_bytes) {
  const auto use = [&](const Layout::Node* node) { return UseBesides(*range, load_bytes, node); };
  Layout::Node* best_from = nullptr;
  Layout::Node* best_to = nullptr;
  for (Layout::Node& to : layout->nodes()) {
    if (!to.HasRoom() || !range->MayAdd(&to)) continue;
    for (Layout::Node* from : range->voters) {
      if (use(&to) >= use(from) || to.total[kLoad] > from->total[kLoad] + kBusierBy) continue;
      if (layout->SpreadGain(*range, from, &to) < 0) continue;
      // The least used target first, and then the most used source.
      if (best_to != nullptr &&
          std::pair(use(&to), use(best_from)) >= std::pair(use(best_to), use(from))) {
        continue;
      }
      best_from = from;
      best_to = &to;
    }
  }
  if (best_to == nullptr) return false;
  if (range->IsStable()) layout->Move(range, best_from, best_to, "bulk load");
  return true;
}

}  // namespace

void PlanLoads(Layout* layout, const PlannerInput& input) {
  if (input.loads.empty()) return;
  for (Layout::Range& range : layout->ranges()) {
    const auto load = input.loads.find(range.descriptor().span.start);
    if (load == input.loads.end() || !load->second.waits || range.busy) continue;
    // A range that is no longer small is left to balancing, and one with a bad voter to repair.
    const bool may_move = range.facts->report.bytes < input.merged_bytes_max &&
                          std::ranges::all_of(range.voters, &Layout::Node::IsHealthy);
    if (!may_move || !MoveForLoad(layout, &range, load->second.bytes)) layout->NotePlaced(range);
    // Later steps would take it for a range that stays empty.
    range.busy = true;
  }
}

}  // namespace steno::cluster
