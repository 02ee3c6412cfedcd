#include "kv/cluster/leader_spread.h"

#include <algorithm>
#include <cstdlib>
#include <tuple>

namespace steno::cluster {
namespace {

// Loads that differ by less do so by chance.
int64_t ChanceOf(int64_t load) {
  return std::max<int64_t>(100, load / 5);
}

// With what they lead then, nodes take what their clients write, and keep it. One thread serves the
// ranges of a node, and the work of leaders is worth sharing before it is used up. As Share::load.
constexpr int64_t kLoadToFollow = 500;
constexpr int64_t kLoadToStay = 750;
constexpr int kPartnerChainMax = 16;

// Returns the node that the range had better go to: that of its clients, else that of its partner.
kv::NodeId NodeToFollow(const LedRange& range, const std::map<kv::NodeId, Share>& shares) {
  const kv::NodeId node =
      range.gateway.has_value() ? range.gateway->node : range.partner.value_or(Partner()).node;
  const auto share = shares.find(node);
  if (share == shares.end() || std::ranges::count(range.others, node) == 0) return {};
  const bool writes = !range.gateway.has_value() || range.gateway->writes;
  return !writes || int64_t{share->second.load} + range.load <= kLoadToFollow ? node : kv::NodeId();
}

// Whether it had better stay where it is, which is its clients' node, or as near as it gets.
bool Stays(const LedRange& range, const Share& own) {
  return range.gateway.has_value() && (!range.gateway->writes || own.load <= kLoadToStay);
}

// Returns what moves with each range: itself, and those that would follow it from here. The share
// of a range that follows another is empty.
std::vector<Share> GroupsOf(const std::vector<LedRange>& led, const Share& own) {
  std::map<kv::RangeId, size_t> places;
  const auto has_partner = [](const LedRange& range) { return range.partner.has_value(); };
  if (own.load <= kLoadToStay && std::ranges::any_of(led, has_partner)) {
    for (size_t i = 0; i < led.size(); ++i) places[led[i].id] = i;
  }
  std::vector<Share> groups(led.size());
  for (size_t i = 0; i < led.size(); ++i) {
    size_t first = i;
    // Bounded, because what gateways have told may be out of date.
    for (int step = 0; step < kPartnerChainMax && !led[first].gateway.has_value(); ++step) {
      const auto partner = places.find(led[first].partner.value_or(Partner()).range);
      if (partner == places.end()) break;
      first = partner->second;
    }
    ++groups[first].ranges;
    groups[first].load += led[i].load;
  }
  return groups;
}

}  // namespace

std::optional<HandOver> NextHandOver(const std::vector<LedRange>& led,
                                     const std::map<kv::NodeId, Share>& shares) {
  Share own;
  std::map<kv::KeyView, int64_t> of_index;
  for (const LedRange& range : led) {
    if (const kv::NodeId to = NodeToFollow(range, shares); to.valid())
      return HandOver{range.id, to};
    ++own.ranges;
    own.load += range.load;
    ++of_index[range.index];
  }
  const std::vector<Share> groups = GroupsOf(led, own);
  std::optional<HandOver> best;
  // Less is better: whether it is for the number alone; how far from even it leaves the two nodes;
  // how much the range is missed here.
  std::tuple<bool, int64_t, int64_t, int64_t> best_cost;
  for (size_t i = 0; i < led.size(); ++i) {
    const LedRange& range = led[i];
    const Share& group = groups[i];
    if (group.ranges == 0 || Stays(range, own)) continue;
    for (const kv::NodeId node : range.others) {
      const auto other = shares.find(node);
      if (other == shares.end()) continue;
      const int64_t load = group.load;
      if (group.ranges > 1 && other->second.load + load > kLoadToFollow) continue;
      const int64_t more = int64_t{own.load} - other->second.load;
      const bool eases = load > 0 && more >= load + ChanceOf(own.load);
      const bool evens =
          own.ranges > other->second.ranges + group.ranges && (load == 0 || more >= load);
      if (!eases && !evens) continue;
      const std::tuple<bool, int64_t, int64_t, int64_t> cost(
          !eases, eases ? std::abs(more - 2 * load) : other->second.ranges, -of_index[range.index],
          -load);
      if (best.has_value() && cost > best_cost) continue;
      best = HandOver{.range = range.id, .to = node};
      best_cost = cost;
    }
  }
  return best;
}

}  // namespace steno::cluster
