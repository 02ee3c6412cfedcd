#include "sql/services/for_values.h"

#include <algorithm>
#include <vector>

#include "sql/optimizer/known_values.h"

namespace steno::sql {
namespace {

// The dearest part's, as if all of its rows were read: how soon a limit ends it is uncertain.
double CostOfParts(const PhysicalNode& node) {
  double cost = node.cost;
  for (const PhysicalPtr& input : node.inputs) cost = std::max(cost, CostOfParts(*input));
  return cost;
}

bool FiltersMany(const PhysicalNode& node) {
  constexpr double kCostMin = 2'000;
  if (node.kind == PhysicalKind::kScan) {
    const ExprPtr& filter = As<ScanNode>(node).filter;
    return node.cost >= kCostMin && filter != nullptr && HasParameter(*filter);
  }
  return std::ranges::any_of(node.inputs,
                             [](const PhysicalPtr& input) { return FiltersMany(*input); });
}

std::vector<const PhysicalNode*> RootsOfPlan(const PlannedStatement& plan) {
  std::vector<const PhysicalNode*> roots = {plan.root.get()};
  for (const InitPlan& init : plan.init_plans) roots.push_back(init.plan.get());
  for (const CtePlan& cte : plan.ctes) {
    if (cte.plan != nullptr) roots.push_back(cte.plan.get());
  }
  return roots;
}

bool BoundAlike(const KeyRange& a, const KeyRange& b) {
  return a.equal.size() == b.equal.size() && (a.low.value == nullptr) == (b.low.value == nullptr) &&
         (a.high.value == nullptr) == (b.high.value == nullptr);
}

bool ReadAlike(const PhysicalNode* a, const PhysicalNode* b) {
  if (a->kind != b->kind) return false;
  if (a->kind == PhysicalKind::kScan) {
    const auto& x = As<ScanNode>(*a);
    const auto& y = As<ScanNode>(*b);
    return x.table->id == y.table->id && x.index_id == y.index_id && x.reverse == y.reverse &&
           x.search.has_value() == y.search.has_value() &&
           std::ranges::equal(x.ranges, y.ranges, BoundAlike);
  }
  return std::ranges::equal(a->inputs, b->inputs, ReadAlike, &PhysicalPtr::get, &PhysicalPtr::get);
}

}  // namespace

void ForValues::Expect(const PlannedStatement& plan) {
  constexpr double kCostMin = 20'000;
  for (const PhysicalNode* const root : RootsOfPlan(plan)) {
    filters_many = filters_many || FiltersMany(*root);
    worth = worth || filters_many || CostOfParts(*root) >= kCostMin;
  }
}

void ForValues::Learn(int64_t run_micros) {
  // Other plans may only have waited for a lock or for another node.
  constexpr int64_t kMicrosMin = 5'000;
  constexpr int64_t kFilteringMicrosMin = 500;
  worth = run_micros >= (filters_many ? kFilteringMicrosMin : kMicrosMin);
}

void ForValues::Compare(const PlannedStatement& plan, const PlannedStatement& for_any) {
  worth = !std::ranges::equal(RootsOfPlan(plan), RootsOfPlan(for_any), ReadAlike);
}

}  // namespace steno::sql
