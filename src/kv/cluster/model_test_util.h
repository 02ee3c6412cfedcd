// A model of a cluster for the planner's tests. Orders take effect one step at a time, as they do
// in stores, and may fail.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/rng.h"
#include "kv/cluster/planner.h"

namespace steno::cluster {

class ClusterModel {
 public:
  std::vector<NodeFacts> nodes;
  std::vector<RangeFacts> ranges;
  uint64_t merged_bytes_max = 256 << 20;
  kv::Timestamp now = kv::Timestamp::FromWall(1'000'000'000);
  ExpectedLoads loads;
  int moves = 0;

  NodeFacts& AddNode(const std::string& locality = "") {
    const kv::NodeId id(static_cast<uint32_t>(nodes.size()) + 1);
    return nodes.emplace_back(NodeFacts{.id = id, .locality = locality});
  }

  // Appends a range. The first voter leads it.
  RangeFacts& AddRange(const std::vector<uint32_t>& voters) {
    RangeFacts& range = ranges.emplace_back();
    range::RangeDescriptor& descriptor = range.report.descriptor;
    descriptor.id = kv::RangeId(ranges.size());
    descriptor.span = {absl::StrFormat("%07d", ranges.size()),
                       absl::StrFormat("%07d", ranges.size() + 1)};
    for (const uint32_t node : voters) {
      descriptor.replicas.push_back(
          {kv::NodeId(node), raft::ReplicaId(descriptor.next_replica_id++)});
    }
    range.leader = kv::NodeId(voters[0]);
    return range;
  }

  PlannerInput Input() const {
    PlannerInput input{
        .nodes = nodes, .merged_bytes_max = merged_bytes_max, .now = now, .loads = loads};
    input.ranges.reserve(ranges.size());
    for (const RangeFacts& range : ranges) input.ranges.push_back(&range);
    return input;
  }

  // Ends the moves in flight, and then executes the orders. Each fails with the given chance.
  void Step(const Plan& plan, Rng* rng, uint64_t failure_percent = 0) {
    for (const kv::Key& start : plan.placed) loads.at(start).waits = false;
    std::map<kv::RangeId, const Order*> orders;
    for (const PlannedOrder& planned : plan.orders) orders[planned.order.range] = &planned.order;
    std::vector<kv::RangeId> merged;
    for (RangeFacts& range : ranges) {
      range::RangeDescriptor& descriptor = range.report.descriptor;
      const auto order = orders.find(descriptor.id);
      if (order == orders.end()) {
        if (descriptor.FindLearner() != nullptr) EndMove(&range, rng->Chance(failure_percent, 100));
      } else if (!rng->Chance(failure_percent, 100)) {
        Execute(*order->second, &range);
        if (order->second->kind == Order::Kind::kMerge) merged.push_back(order->second->other.id);
      }
    }
    std::erase_if(ranges, [&](const RangeFacts& range) {
      return std::ranges::find(merged, range.descriptor().id) != merged.end();
    });
  }

  // Returns false if the planner has not come to rest after `rounds_max` plans.
  bool Settle(Rng* rng, int rounds_max, uint64_t failure_percent = 0) {
    for (int round = 0; round < rounds_max; ++round) {
      const Plan plan = MakePlan(Input());
      if (plan.orders.empty() && plan.in_flight == 0 && plan.placed.empty()) return true;
      Step(plan, rng, failure_percent);
    }
    return false;
  }

  // By node, from 1.
  std::vector<int> ReplicaCounts() const {
    std::vector<int> counts(nodes.size());
    for (const RangeFacts& range : ranges) {
      for (const auto& replica : range.descriptor().replicas) ++counts[replica.node.value() - 1];
    }
    return counts;
  }

 private:
  static void Change(const ReplicaChange& change, RangeFacts* range) {
    range::RangeDescriptor& descriptor = range->report.descriptor;
    descriptor = change.after;
    std::erase_if(descriptor.replicas, [](const auto& replica) { return replica.outgoing; });
    for (auto& replica : descriptor.replicas) replica.incoming = false;
    std::erase_if(range->report.lagging,
                  [&](kv::NodeId node) { return !descriptor.FindNode(node); });
    if (descriptor.Find(range->corrupt) == nullptr) range->corrupt = {};
    if (descriptor.FindNode(range->leader) != nullptr) return;
    for (const auto& replica : descriptor.replicas) {
      if (replica.is_voter()) range->leader = replica.node;
    }
  }

  void EndMove(RangeFacts* range, bool fails) {
    const range::RangeDescriptor& descriptor = range->descriptor();
    const range::ReplicaDescriptor& learner = *descriptor.FindLearner();
    moves += fails ? 0 : 1;
    Change(fails ? WithoutReplica(descriptor, learner.id) : WithLearnersPromoted(descriptor),
           range);
  }

  static void Execute(const Order& order, RangeFacts* range) {
    range::RangeDescriptor& descriptor = range->report.descriptor;
    descriptor.replication_factor = order.replication_factor;
    if (order.kind == Order::Kind::kAdd)
      return Change(WithLearner(descriptor, order.node, order.replica, order.partner()), range);
    if (order.kind == Order::Kind::kRemove)
      return Change(WithoutReplica(descriptor, order.replica, order.partner()), range);
    if (order.kind == Order::Kind::kAddNonVoter)
      return Change(WithNonVoter(descriptor, order.node, order.replica), range);
    if (order.kind == Order::Kind::kSetGoal && !SetGoal(order.other, &descriptor)) return;
    descriptor.generation = std::max(descriptor.generation, order.other.generation) + 1;
    descriptor.frozen.reset();
    range->frozen_on.clear();
    if (order.kind == Order::Kind::kMerge) descriptor.span.end = order.other.span.end;
    if (order.kind != Order::Kind::kFreeze) return;
    descriptor.frozen = range::Freeze{order.other.id, order.other.generation,
                                      kv::Timestamp::FromWall(1'000'000'000)};
    for (const auto& replica : descriptor.replicas) range->frozen_on.push_back(replica.node);
  }
};

}  // namespace steno::cluster
