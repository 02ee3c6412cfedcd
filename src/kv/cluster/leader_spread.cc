#include "kv/cluster/leader_spread.h"

#include <algorithm>
#include <cstdlib>
#include <numeric>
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
// Its ranges are transferred at once, and each is unavailable for some milliseconds.
constexpr size_t kMovedGroupMax = 64;
// A transfer drops row locks, so it takes lasting use to follow a gateway by few requests.
constexpr int64_t kUseToFollowNs = 60'000'000'000;
constexpr uint64_t kCommitsToFollow = 24;
// Fewer say nothing against the use that has brought a range here.
constexpr uint64_t kCommitsToTell = 16;

using PlacesOfRanges = std::map<kv::RangeId, size_t>;

// Returns the index of each range in `led`; none if no range refers to another.
PlacesOfRanges PlacesOf(const std::vector<LedRange>& led) {
  const auto refers = [](const LedRange& range) {
    return range.partner.has_value() || !range.companions.empty();
  };
  PlacesOfRanges places;
  if (std::ranges::none_of(led, refers)) return places;
  for (size_t i = 0; i < led.size(); ++i) places[led[i].id] = i;
  return places;
}

// Returns the index of the range that led[i] follows from here, directly or not.
size_t FirstOfFamily(size_t i, const std::vector<LedRange>& led, const PlacesOfRanges& places) {
  // Bounded, because what gateways have told may be out of date.
  for (int step = 0; step < kPartnerChainMax && !led[i].gateway.has_value(); ++step) {
    const auto partner = places.find(led[i].partner.value_or(Partner()).range);
    if (partner == places.end()) break;
    i = partner->second;
  }
  return i;
}

// `requests`: those of the whole family, by gateway.
kv::NodeId GatewayOfFamily(kv::NodeId self, const Use& first,
                           const std::map<kv::NodeId, uint64_t>& requests) {
  if (first.commits < kCommitsToTell) return first.was_used_from_here ? self : kv::NodeId();
  const bool has_lasted = first.lasted_ns >= kUseToFollowNs;
  uint64_t all = 0;
  for (const auto& [node, count] : requests) all += count;
  for (const auto& [node, count] : requests) {
    if (node == self) {
      if ((has_lasted || first.was_used_from_here) && 3 * count >= 2 * all) return self;
    } else if (10 * count >= 9 * all && first.lasted_ns >= kUseToFollowNs / 2) {
      // Until then it stays, because another leader would start counting again.
      return has_lasted && first.commits >= kCommitsToFollow ? node : self;
    }
  }
  return {};
}

// Returns the load that `node` has, if it may take the range's lease.
std::optional<int64_t> LoadOfTaker(kv::NodeId node, const LedRange& range,
                                   const std::map<kv::NodeId, Share>& shares) {
  const auto share = shares.find(node);
  if (share == shares.end() || std::ranges::count(range.others, node) == 0) return std::nullopt;
  return share->second.load;
}

// Returns the node that the range had better go to: that of its clients, else that of its partner.
kv::NodeId NodeToFollow(const LedRange& range, const std::map<kv::NodeId, Share>& shares) {
  if (range.has_old_locks) return {};
  const kv::NodeId node =
      range.gateway.has_value() ? range.gateway->node : range.partner.value_or(Partner()).node;
  const std::optional<int64_t> load = LoadOfTaker(node, range, shares);
  if (!load.has_value()) return {};
  const bool writes = !range.gateway.has_value() || range.gateway->writes;
  return !writes || *load + range.load <= kLoadToFollow ? node : kv::NodeId();
}

// Whether it had better stay where it is: with its locks, or as near to its clients as it gets.
bool Stays(const LedRange& range, const Share& own) {
  if (range.has_old_locks && own.load <= kLoadToStay) return true;
  return range.gateway.has_value() && (!range.gateway->writes || own.load <= kLoadToStay);
}

// Ranges that move together. One that is bound to no other is a group of its own.
struct RangeGroup {
  const LedRange* first = nullptr;
  std::vector<const LedRange*> rest = {};
  int64_t load = 0;
  bool stays = false;

  bool MayGoTo(kv::NodeId node, const std::map<kv::NodeId, Share>& shares) const {
    const auto may_go = [&](const LedRange* range) {
      return LoadOfTaker(node, *range, shares).has_value();
    };
    return !stays && rest.size() < kMovedGroupMax && may_go(first) &&
           std::ranges::all_of(rest, may_go);
  }
  HandOver To(kv::NodeId node) const {
    HandOver all{.range = first->id, .to = node};
    for (const LedRange* range : rest) all.with.push_back(range->id);
    return all;
  }
};

std::vector<RangeGroup> GroupsOf(const std::vector<LedRange>& led, const Share& own) {
  const PlacesOfRanges places = own.load <= kLoadToStay ? PlacesOf(led) : PlacesOfRanges();
  // Disjoint sets, each named by its lowest index.
  std::vector<size_t> parents(led.size());
  std::iota(parents.begin(), parents.end(), size_t{0});
  const auto find = [&parents](size_t i) {
    while (parents[i] != i) i = parents[i] = parents[parents[i]];
    return i;
  };
  const auto join = [&](size_t a, size_t b) {
    const size_t of_a = find(a);
    const size_t of_b = find(b);
    parents[std::max(of_a, of_b)] = std::min(of_a, of_b);
  };
  for (size_t i = 0; i < led.size(); ++i) {
    join(i, FirstOfFamily(i, led, places));
    for (const Partner& companion : led[i].companions) {
      if (const auto at = places.find(companion.range); at != places.end()) join(i, at->second);
    }
  }
  std::vector<RangeGroup> groups(led.size());
  for (size_t i = 0; i < led.size(); ++i) {
    RangeGroup& group = groups[find(i)];
    if (group.first == nullptr) {
      group.first = &led[i];
    } else {
      group.rest.push_back(&led[i]);
    }
    group.load += led[i].load;
    group.stays = group.stays || Stays(led[i], own);
  }
  std::erase_if(groups, [](const RangeGroup& group) { return group.first == nullptr; });
  return groups;
}

// Returns the node of a companion that has room for the group, if there is one.
kv::NodeId NodeToJoin(const RangeGroup& group, const std::map<kv::NodeId, Share>& shares) {
  const auto of_range = [&](const LedRange& range) {
    for (const Partner& companion : range.companions) {
      const std::optional<int64_t> load = LoadOfTaker(companion.node, range, shares);
      const bool has_room = load.has_value() && *load + group.load <= kLoadToFollow;
      if (has_room && group.MayGoTo(companion.node, shares)) return companion.node;
    }
    return kv::NodeId();
  };
  kv::NodeId node = of_range(*group.first);
  for (size_t i = 0; !node.valid() && i < group.rest.size(); ++i) node = of_range(*group.rest[i]);
  return node;
}

}  // namespace

void FindGatewaysOfFamilies(kv::NodeId self, std::vector<LedRange>* led) {
  const PlacesOfRanges places = PlacesOf(*led);
  std::map<size_t, std::map<kv::NodeId, uint64_t>> families;
  for (size_t i = 0; i < led->size(); ++i) {
    const Use& use = (*led)[i].use;
    if (use.requests.empty() && !use.was_used_from_here) continue;
    std::map<kv::NodeId, uint64_t>& requests = families[FirstOfFamily(i, *led, places)];
    for (const auto& [node, count] : use.requests) requests[node] += count;
  }
  for (const auto& [i, requests] : families) {
    LedRange& first = (*led)[i];
    // With a partner at another node, this is only a part of a family.
    if (first.gateway.has_value() || first.partner.has_value()) continue;
    const kv::NodeId node = GatewayOfFamily(self, first.use, requests);
    if (node.valid()) first.gateway = Gateway{.node = node, .writes = true};
  }
}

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
  std::optional<HandOver> best;
  // Less is better: whether it is for the number alone; how far from even it leaves the two nodes;
  // how much the range is missed here.
  std::tuple<bool, int64_t, int64_t, int64_t> best_cost;
  for (const RangeGroup& group : GroupsOf(led, own)) {
    if (const kv::NodeId to = NodeToJoin(group, shares); to.valid()) return group.To(to);
    const int64_t load = group.load;
    for (const kv::NodeId node : group.first->others) {
      if (!group.MayGoTo(node, shares)) continue;
      const Share& other = shares.at(node);
      // A group without load is written too rarely for its next leader to see it as one in time.
      if (!group.rest.empty() && (load == 0 || other.load + load > kLoadToFollow)) continue;
      const int64_t more = int64_t{own.load} - other.load;
      const bool eases = load > 0 && more >= load + ChanceOf(own.load);
      const bool evens =
          own.ranges > other.ranges + 1 + group.rest.size() && (load == 0 || more >= load);
      if (!eases && !evens) continue;
      const std::tuple<bool, int64_t, int64_t, int64_t> cost(
          !eases, eases ? std::abs(more - 2 * load) : other.ranges, -of_index[group.first->index],
          -load);
      if (best.has_value() && cost > best_cost) continue;
      best = group.To(node);
      best_cost = cost;
    }
  }
  return best;
}

}  // namespace steno::cluster
