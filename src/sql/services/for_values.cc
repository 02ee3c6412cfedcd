#include "sql/services/for_values.h"

#include <algorithm>

namespace steno::sql {
namespace {

// The dearest part's, as if all of its rows were read: how soon a limit ends it is uncertain.
double CostOfParts(const PhysicalNode& node) {
  double cost = node.cost;
  for (const PhysicalPtr& input : node.inputs) cost = std::max(cost, CostOfParts(*input));
  return cost;
}

bool ReadAlike(const PhysicalNode& a, const PhysicalNode& b) {
  if (a.kind != b.kind || a.inputs.size() != b.inputs.size()) return false;
  if (a.kind == PhysicalKind::kScan) {
    const auto& x = As<ScanNode>(a);
    const auto& y = As<ScanNode>(b);
    const bool alike = x.table->id == y.table->id && x.index_id == y.index_id &&
                       x.reverse == y.reverse && x.ranges.size() == y.ranges.size();
    if (!alike) return false;
  }
  return std::ranges::equal(a.inputs, b.inputs, [](const PhysicalPtr& x, const PhysicalPtr& y) {
    return ReadAlike(*x, *y);
  });
}

}  // namespace

void ForValues::Expect(const PlannedStatement& plan) {
  constexpr double kCostMin = 20'000;
  double cost = CostOfParts(*plan.root);
  for (const InitPlan& init : plan.init_plans) cost = std::max(cost, CostOfParts(*init.plan));
  for (const CtePlan& cte : plan.ctes) {
    if (cte.plan != nullptr) cost = std::max(cost, CostOfParts(*cte.plan));
  }
  worth = cost >= kCostMin;
}

void ForValues::Learn(int64_t run_micros) {
  constexpr int64_t kMicrosMin = 5'000;
  worth = run_micros >= kMicrosMin;
}

void ForValues::Compare(const PlannedStatement& plan, const PlannedStatement& for_any) {
  worth = !ReadAlike(*plan.root, *for_any.root);
}

}  // namespace steno::sql
