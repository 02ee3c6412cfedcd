#include "sql/optimizer/cost.h"

#include <optional>

#include "sql/plan/physical.h"

namespace steno::sql {
namespace {

struct Costs {
  double start = 0;
  double all = 0;
};

Costs CostsOf(const PhysicalNode& node) {
  // Nodes without input give their first row at once.
  if (node.inputs.empty()) return {0, node.rows * kFilterCost};
  const PhysicalNode& in = *node.inputs[0];
  const Costs passed{in.start_cost, in.cost};
  switch (node.kind) {
    case PhysicalKind::kSort:
      return {in.cost + SortCost(in.rows), in.cost + SortCost(in.rows) + node.rows * kFilterCost};
    case PhysicalKind::kTopN:
      return {in.cost + TopCost(in.rows), in.cost + TopCost(in.rows) + node.rows * kFilterCost};
    case PhysicalKind::kLimit: {
      const double part = in.rows > 0 ? std::min(node.rows / in.rows, 1.0) : 1;
      return {in.start_cost, in.start_cost + (in.cost - in.start_cost) * part};
    }
    case PhysicalKind::kAggregate:
      // Group by group, the first comes at once.
      if (As<AggregateNode>(node).sorted) return {passed.start, passed.all + in.rows * kRowCost};
      return {in.cost + in.rows * kHashCost, in.cost + in.rows * kHashCost + node.rows * kRowCost};
    case PhysicalKind::kDistinct:
      return {passed.start,
              passed.all + in.rows * (As<DistinctNode>(node).sorted ? kRowCost : kHashCost)};
    case PhysicalKind::kLockRows:
    case PhysicalKind::kInsert:
    case PhysicalKind::kUpdate:
    case PhysicalKind::kDelete:
    case PhysicalKind::kMerge:
      return {passed.start, passed.all + in.rows * kGetCost};
    case PhysicalKind::kHashJoin:
    case PhysicalKind::kNestedLoopJoin: {
      const PhysicalNode& right = *node.inputs[1];
      const double start = right.cost + right.rows * kHashCost;
      return {start + in.start_cost, start + in.cost + in.rows * kHashCost + node.rows * kRowCost};
    }
    case PhysicalKind::kApply: {
      const PhysicalNode& right = *node.inputs[1];
      const auto& apply = As<ApplyNode>(node);
      const double runs = apply.bindings.empty() ? 1 : in.rows;
      double cost = runs * right.cost;
      if (apply.whole != nullptr) cost = std::min(cost, apply.whole->cost + runs * kHashCost);
      return {passed.start, passed.all + cost};
    }
    case PhysicalKind::kAppend: {
      double all = 0;
      for (const PhysicalPtr& input : node.inputs) all += input->cost;
      return {passed.start, all};
    }
    case PhysicalKind::kSetOp:
    case PhysicalKind::kRecursiveUnion:
      return {passed.start, passed.all + node.inputs[1]->cost + node.rows * kRowCost};
    default:
      return {passed.start, passed.all + in.rows * kFilterCost};
  }
}

std::optional<PlanMethod> PlanMethodOf(const PhysicalNode& node) {
  switch (node.kind) {
    case PhysicalKind::kScan: {
      const auto& scan = As<ScanNode>(node);
      const bool reads_whole_table = scan.ranges.empty() && !scan.search.has_value() &&
                                     scan.nearest == nullptr &&
                                     scan.index_id == scan.table->primary().id;
      return reads_whole_table ? PlanMethod::kSeqScan : PlanMethod::kIndexScan;
    }
    case PhysicalKind::kLookupJoin:
    case PhysicalKind::kNestedLoopJoin:
      return PlanMethod::kNestedLoop;
    case PhysicalKind::kHashJoin:
      return PlanMethod::kHashJoin;
    case PhysicalKind::kMergeJoin:
      return PlanMethod::kMergeJoin;
    case PhysicalKind::kSort:
    case PhysicalKind::kTopN:
      return PlanMethod::kSort;
    case PhysicalKind::kAggregate:
      if (As<AggregateNode>(node).sorted || As<AggregateNode>(node).group_slots.empty()) break;
      return PlanMethod::kHashAggregate;
    case PhysicalKind::kDistinct:
      if (As<DistinctNode>(node).sorted) break;
      return PlanMethod::kHashAggregate;
    default:
      break;
  }
  return std::nullopt;
}

}  // namespace

int CountDiscouraged(const PhysicalNode& node, PlanMethods methods) {
  if (methods == PlanMethods()) return 0;
  const std::optional<PlanMethod> method = PlanMethodOf(node);
  int count = method.has_value() ? methods.Penalty(*method) : 0;
  for (const PhysicalPtr& input : node.inputs) count += CountDiscouraged(*input, methods);
  return count;
}

void EstimateCost(PhysicalNode* node) {
  if (node->start_cost > 0) return;
  for (const PhysicalPtr& input : node->inputs) EstimateCost(input.get());
  const Costs costs = CostsOf(*node);
  node->start_cost = costs.start;
  if (node->cost == 0) node->cost = costs.all;
}

}  // namespace steno::sql
