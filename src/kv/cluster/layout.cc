#include "kv/cluster/layout.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_split.h"

namespace steno::cluster {
namespace {

// A difference in a wider tier outweighs all differences in narrower ones.
int64_t DistanceBetween(const std::string& a, const std::string& b) {
  if (a == b) return 0;
  const std::vector<std::string> left = absl::StrSplit(a, ',');
  const std::vector<std::string> right = absl::StrSplit(b, ',');
  const auto shared = std::ranges::mismatch(left, right).in1 - left.begin();
  return int64_t{1} << (6 * std::max<int64_t>(0, 6 - shared));
}

// Each outweighs all that follow it, and the distances between the most voters that a range has.
constexpr int64_t kOutsidePenalty = int64_t{1} << 52;
constexpr int64_t kCrowdingPenalty = int64_t{1} << 48;
constexpr int64_t kHomeWorth = int64_t{1} << 44;
static_assert((int64_t{kReplicationFactorMax} << 37) < kHomeWorth);

// The most voters that may be lost at once.
int64_t MinorityOf(const Layout::Range& range) {
  return std::max<int64_t>(1, (int64_t{range.facts->factor} - 1) / 2);
}

// With as many voters at home as it may lose, a commit needs only the nearest other region.
bool HomeLacks(const Layout::Range& range, const Layout::Node* node, const Layout::Node* without) {
  const kv::PlacementGoal& goal = range.goal();
  if (goal.home.empty() || node->region != goal.home) return false;
  if (goal.survive == kv::Survive::kZone) return true;
  const auto at_home = std::ranges::count_if(range.voters, [&](const Layout::Node* other) {
    return other != without && other != node && other->region_domain == node->region_domain;
  });
  return at_home < (goal.survive == kv::Survive::kRegion ? MinorityOf(range) : 1);
}

}  // namespace

bool Layout::Range::HasNonVoter(const Node* node) const {
  return std::ranges::find(non_voters, node) != non_voters.end();
}

bool Layout::Range::SurvivesWith(const Node* node, const Node* without) const {
  if (goal().survive == kv::Survive::kUnset) return true;
  const auto domain =
      goal().survive == kv::Survive::kZone ? &Node::zone_domain : &Node::region_domain;
  const auto beside = std::ranges::count_if(voters, [&](const Node* other) {
    return other != without && other != node && other->*domain == node->*domain;
  });
  return beside < MinorityOf(*this);
}

bool Layout::Range::Has(const Node* node) const {
  return std::ranges::find(voters, node) != voters.end();
}

bool Layout::Range::Lags(const Node* node) const {
  const std::vector<kv::NodeId>& lagging = facts->report.lagging;
  return std::ranges::find(lagging, node->facts.id) != lagging.end();
}

raft::ReplicaId Layout::Range::ReplicaOn(const Node* node) const {
  return descriptor().FindNode(node->facts.id)->id;
}

bool Layout::Range::IsStable() const {
  const auto is_sound = [this](const Node* node) {
    return node->IsHealthy() && !Lags(node) && MayHold(node);
  };
  return !busy && !facts->corrupt.valid() && voters.size() <= facts->factor &&
         std::ranges::all_of(voters, is_sound);
}

Layout::Layout(const PlannerInput& input) {
  AddNodes(input);
  ranges_.reserve(input.ranges.size());
  for (const RangeFacts* facts : input.ranges) AddRange(*facts, input.loads);
}

void Layout::AddNodes(const PlannerInput& input) {
  const auto add = [this](const NodeFacts& facts) {
    if (node_index_.try_emplace(facts.id, nodes_.size()).second) nodes_.push_back({.facts = facts});
  };
  for (const NodeFacts& facts : input.nodes) add(facts);
  for (const RangeFacts* range : input.ranges) {
    for (const range::ReplicaDescriptor& replica : range->descriptor().replicas) {
      if (!node_index_.contains(replica.node)) add({.id = replica.node, .reachable = false});
    }
  }
  std::vector<std::string> places;
  places.reserve(nodes_.size());
  for (const Node& node : nodes_) places.push_back(node.facts.locality);
  places = WithLikelyRegions(std::move(places));
  std::vector<std::string> zones;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    nodes_[i].zone = static_cast<size_t>(std::ranges::find(zones, places[i]) - zones.begin());
    if (nodes_[i].zone == zones.size()) zones.push_back(places[i]);
  }
  // A domain has the number of its first node.
  std::map<std::string_view, size_t> zone_domains;
  std::map<std::string_view, size_t> region_domains;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    Node& node = nodes_[i];
    node.region = kv::RegionOf(node.facts.locality);
    node.region_domain = region_domains.try_emplace(node.region, i).first->second;
    const std::string_view zone = kv::FailureDomainOf(node.facts.locality, kv::Survive::kZone);
    node.zone_domain = zone.empty() ? i : zone_domains.try_emplace(zone, i).first->second;
  }
  for (const std::string& from : zones) {
    std::vector<int64_t>& row = zone_distance_.emplace_back();
    for (const std::string& to : zones) row.push_back(DistanceBetween(from, to));
  }
}

void Layout::AddRange(const RangeFacts& facts, const ExpectedLoads& loads) {
  Range& range = ranges_.emplace_back();
  range.facts = &facts;
  range.weights = {facts.report.load / kLoadUnit,
                   static_cast<int64_t>(facts.report.bytes) / kBytesUnit, 1};
  if (const auto load = loads.find(facts.descriptor().span.start); load != loads.end()) {
    range.expected_bytes =
        std::max<int64_t>(load->second.bytes - range.weights[kBytes] * kBytesUnit, 0);
  }
  const range::ReplicaDescriptor* const learner = range.descriptor().FindLearner();
  Node* const arriving = Find(learner != nullptr ? learner->node : facts.adding);
  const raft::ReplicaId departing = learner != nullptr ? learner->replaces : facts.adding_for;
  bool changes = arriving != nullptr || range.descriptor().frozen.has_value();
  for (const range::ReplicaDescriptor& replica : range.descriptor().replicas) {
    changes = changes || replica.outgoing || replica.incoming;
    if (replica.non_voter) {
      Node* const node = range.non_voters.emplace_back(Find(replica.node));
      ++node->non_voters;
      // It may be receiving its snapshot.
      node->learners += range.Lags(node) ? 1 : 0;
    } else if (replica.learner && &replica != learner) {
      ++Find(replica.node)->learners;
      Count(range, Find(replica.node), 1);
    }
    if (!replica.is_voter()) continue;
    Node* const node = range.voters.emplace_back(Find(replica.node));
    node->ranges.push_back(&range);
    if (replica.id != departing) Count(range, node, 1);
  }
  if (arriving != nullptr) {
    ++arriving->learners;
    Count(range, arriving, 1);
  }
  const Node* const leader = Find(facts.leader);
  const bool is_led = leader != nullptr && leader->facts.reachable;
  if (changes && is_led) ++plan_.in_flight;
  const auto lagging =
      std::ranges::count_if(range.voters, [&](const Node* node) { return range.Lags(node); });
  const bool commits = 2 * lagging < std::ssize(range.voters);
  range.busy = changes || !is_led || !commits || facts.moves_later;
}

Layout::Node* Layout::Find(kv::NodeId id) {
  const auto it = id.valid() ? node_index_.find(id) : node_index_.end();
  return it == node_index_.end() ? nullptr : &nodes_[it->second];
}

void Layout::Count(const Range& range, Node* node, int64_t sign) {
  for (size_t m = 0; m < kMeasures; ++m) node->total[m] += sign * range.weights[m];
  node->expected_bytes += sign * range.expected_bytes;
}

int64_t Layout::Spread(const Range& range, const Node* node, const Node* without) const {
  int64_t sum = 0;
  for (const Node* other : range.voters) {
    if (other != without) sum += zone_distance_[node->zone][other->zone];
  }
  if (!range.MayHold(node)) sum -= kOutsidePenalty;
  if (!range.SurvivesWith(node, without)) sum -= kCrowdingPenalty;
  if (HomeLacks(range, node, without)) sum += kHomeWorth;
  return sum;
}

bool Layout::IsGainForGoal(int64_t gain) {
  return gain > kHomeWorth / 2;
}

// Picks nodes greedily, each the best beside the earlier ones.
int64_t Layout::BestSpread(const Range& range) {
  Range ideal{.facts = range.facts};
  int64_t total = 0;
  while (ideal.voters.size() < range.voters.size()) {
    std::pair<int64_t, Node*> best(INT64_MIN, nullptr);
    for (Node& node : nodes_) {
      if (!node.IsEligible() || !ideal.MayAdd(&node)) continue;
      const int64_t worth = Spread(ideal, &node, nullptr);
      if (worth > best.first) best = {worth, &node};
    }
    if (best.second == nullptr) break;
    ideal.voters.push_back(best.second);
    total += best.first;
  }
  return total;
}

bool Layout::IsBestSpread(const Range& range) {
  if (zone_distance_.size() == 1) return true;
  const auto [best, added] =
      best_spread_.try_emplace({range.goal().empty() ? "" : range.goal().Encode(),
                                range.facts->factor, range.voters.size()});
  if (added) best->second = BestSpread(range);
  Range earlier{.facts = range.facts};
  int64_t total = 0;
  for (Node* node : range.voters) {
    total += Spread(earlier, node, nullptr);
    earlier.voters.push_back(node);
  }
  return total >= best->second;
}

void Layout::Move(Range* range, Node* from, Node* to, const char* reason) {
  Order order{.kind = Order::Kind::kAdd, .node = to->facts.id};
  if (from != nullptr) {
    order.replica = range->ReplicaOn(from);
    Count(*range, from, -1);
  }
  ++to->learners;
  Count(*range, to, 1);
  Give(range, std::move(order), reason);
}

void Layout::Remove(Range* range, raft::ReplicaId replica, const char* reason) {
  Count(*range, Find(range->descriptor().Find(replica)->node), -1);
  Give(range, {.kind = Order::Kind::kRemove, .replica = replica}, reason);
}

void Layout::AddNonVoter(Range* range, Node* from, Node* to, const char* reason) {
  Order order{.kind = Order::Kind::kAddNonVoter, .node = to->facts.id};
  if (from != nullptr) order.replica = range->ReplicaOn(from);
  ++to->learners;
  ++to->non_voters;
  Give(range, std::move(order), reason);
}

void Layout::AddPartner(const Range& range, Node* node) {
  Order& order = plan_.orders.back().order;
  const bool joins = order.kind == Order::Kind::kAdd;
  node->learners += joins ? 1 : 0;
  Count(range, node, joins ? 1 : -1);
  order.set_partner(node->facts.id);
}

void Layout::Give(Range* range, Order order, const char* reason) {
  order.range = range->descriptor().id;
  order.generation = range->descriptor().generation;
  order.replication_factor = range->facts->factor == kReplicationFactor ? 0 : range->facts->factor;
  range->busy = true;
  plan_.orders.push_back({range->facts->leader, std::move(order), reason});
}

}  // namespace steno::cluster
