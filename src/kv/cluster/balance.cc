// The planner's last step: evens out load, bytes and replicas, and follows clients.
#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "kv/cluster/layout.h"

namespace steno::cluster {
namespace {

// Two nodes differ if the gap exceeds both of these. The units are those of Layout::Range::weights:
// hundredths of a core, MiB and replicas.
constexpr Weights kGapMin = {20, 256, 1};
constexpr Weights kGapPercentMin = {25, 10, 10};
// In replicas: one node gains one, and another loses one.
constexpr int64_t kGapOfOneMove = 2;
constexpr std::array<const char*, kMeasures> kBalanceReasons = {"load", "bytes", "replica count"};

class Balancer {
 public:
  explicit Balancer(Layout* layout) : layout_(layout) {
    for (Layout::Node& node : layout->nodes()) {
      if (!node.IsHealthy()) continue;
      nodes_.push_back(&node);
      for (size_t m = 0; m < kMeasures; ++m) matters_[m] |= node.total[m] > kGapMin[m];
    }
    for (const Layout::Range& range : layout->ranges())
      followed_.insert(range.facts->report.gateway);
  }

  void Balance(Measure measure) {
    hopeless_.clear();
    while (matters_[measure] && MoveOne(measure)) {
    }
  }

  // Gives a range a replica on the node of its clients or of its partner. The lease then follows
  // by itself.
  void FollowClients() {
    for (Layout::Range& range : layout_->ranges()) {
      Layout::Node* const to = layout_->Find(range.facts->report.gateway);
      if (to == nullptr || !range.MayAdd(to) || !to->HasRoom() || !range.IsStable()) continue;
      Layout::Node* best = nullptr;
      for (Layout::Node* from : range.voters) {
        if (Differ(kCount, *to, *from) || Harms(kCount, range, *from, *to)) continue;
        if (layout_->SpreadGain(range, from, to) < 0) continue;
        if (best == nullptr || from->total[kCount] > best->total[kCount]) best = from;
      }
      if (best != nullptr) layout_->Move(&range, best, to, "clients");
    }
  }

 private:
  static bool Differ(Measure m, const Layout::Node& high, const Layout::Node& low,
                     int64_t allowance = 0) {
    const int64_t gap = high.total[m] - low.total[m] - allowance;
    return gap > kGapMin[m] && 200 * gap > kGapPercentMin[m] * (high.total[m] + low.total[m]);
  }

  // Whether the move would widen a gap in a measure of higher priority than `measure`.
  bool Harms(Measure measure, const Layout::Range& range, const Layout::Node& from,
             const Layout::Node& to) const {
    for (size_t m = 0; m < measure; ++m) {
      const int64_t weight = range.weights[m];
      const int64_t after = to.total[m] + weight;
      // The move itself may make the measure matter, and would then be undone.
      if ((matters_[m] || after > kGapMin[m]) && weight > 0 && after > from.total[m]) return true;
    }
    return false;
  }

  bool MoveOne(Measure measure) {
    std::ranges::sort(nodes_, {}, [measure](const Layout::Node* node) {
      return std::pair(node->total[measure], node->facts.id);
    });
    // A node that waits for a slot may stay behind for now, but nobody gets what it will need.
    int64_t waiting_at = INT64_MAX;
    for (Layout::Node* to : nodes_) {
      if (to->IsEligible() && to->learners >= Layout::kMoveSlots) {
        waiting_at = std::min(waiting_at, to->total[measure]);
      }
      if (!to->HasRoom()) continue;
      if (to->total[measure] - Layout::kMoveSlots > waiting_at) return false;
      for (auto from = nodes_.rbegin(); Differ(measure, **from, *to); ++from) {
        Layout::Range* const range = Choose(measure, *from, to);
        if (range == nullptr) continue;
        layout_->Move(range, *from, to, kBalanceReasons[measure]);
        return true;
      }
    }
    return false;
  }

  Layout::Range* Choose(Measure measure, Layout::Node* from, Layout::Node* to) {
    if (hopeless_.contains({from, to->zone})) return nullptr;
    const int64_t gap = from->total[measure] - to->total[measure];
    Layout::Range* best = nullptr;
    std::tuple<int64_t, bool> best_rank;
    bool keeps_spread = false;
    // A range may have come here for another's lease: its partner's, or that of range 1, whose node
    // runs the cluster's jobs. If that lease left to make room, the range would chase it for ever.
    const bool keeps_leases = measure == kCount && followed_.contains(from->facts.id) &&
                              !Differ(kCount, *from, *to, kGapOfOneMove);
    // Neighbors often belong to one hot table, so each move starts its search somewhere else.
    const size_t count = from->ranges.size();
    const size_t first = static_cast<size_t>(to->total[kCount] + to->facts.id.value()) * 7919;
    for (size_t i = 0; i < count; ++i) {
      Layout::Range* const range = from->ranges[(first + i) % count];
      if (layout_->SpreadGain(*range, from, to) < 0) continue;
      keeps_spread = true;
      const int64_t weight = range->weights[measure];
      if (weight == 0 || 2 * weight > gap || !range->MayAdd(to) || !range->IsStable()) continue;
      if (Harms(measure, *range, *from, *to)) continue;
      if (measure == kCount && range->facts->report.gateway == from->facts.id) continue;
      if (keeps_leases && range->facts->leader == from->facts.id) continue;
      // Moving a follower needs no lease transfer.
      const std::tuple rank(weight, range->facts->leader != from->facts.id);
      if (best != nullptr && rank <= best_rank) continue;
      best = range;
      best_rank = rank;
      if (measure == kCount && std::get<bool>(rank)) break;
    }
    if (!keeps_spread) hopeless_.emplace(from, to->zone);
    return best;
  }

  Layout* const layout_;
  std::vector<Layout::Node*> nodes_;
  // Whether any node has enough of a measure for two nodes to differ in it.
  std::array<bool, kMeasures> matters_ = {};
  std::set<kv::NodeId> followed_;  // the nodes that some range wants a replica on
  // No range of the node can go to the zone without becoming less safe.
  std::set<std::pair<const Layout::Node*, size_t>> hopeless_;
};

}  // namespace

void PlanBalance(Layout* layout) {
  Balancer balancer(layout);
  balancer.Balance(kLoad);
  balancer.Balance(kBytes);
  balancer.FollowClients();
  balancer.Balance(kCount);
}

}  // namespace steno::cluster
