// Sorts and limits: what wants rows in an order, or some of them.
#include <algorithm>
#include <set>
#include <utility>

#include "sql/optimizer/correlation.h"
#include "sql/optimizer/cost.h"
#include "sql/optimizer/nearest_selection.h"
#include "sql/optimizer/physical_builder.h"
#include "sql/optimizer/unions.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

// The rows that pass LIMIT and OFFSET, those skipped included; 0: all.
double RowsWanted(const LogicalLimit& node) {
  // Where only the execution knows: a page of a list.
  constexpr double kPageRows = 50;
  if (node.limit == nullptr) return 0;
  const auto count = [](const ExprPtr& e) {
    if (e == nullptr) return 0.0;
    if (!IsConstant(*e)) return kPageRows;
    return e->value.is_null() ? 0.0 : static_cast<double>(std::max<int64_t>(e->value.as_int(), 0));
  };
  return IsNullConstant(*node.limit) ? 0 : std::max(count(node.limit) + count(node.offset), 1.0);
}

// The rows of the OFFSET, if the limit reads a scan that can skip them (Cursor::SkipFirst).
double RowsSkippedByScan(const LogicalLimit& node) {
  if (node.offset == nullptr || !IsConstant(*node.offset) || node.offset->value.is_null()) return 0;
  const LogicalNode* below = node.inputs[0].get();
  while (below->kind == LogicalKind::kProject) below = below->inputs[0].get();
  const bool skips = below->kind == LogicalKind::kScan &&
                     As<LogicalScan>(*below).table->tree == nullptr && IsRepeatable(node);
  return skips ? static_cast<double>(std::max<int64_t>(node.offset->value.as_int(), 0)) : 0;
}

}  // namespace

size_t KeysGiven(const std::vector<LogicalSortKey>& keys, const Demand& demand) {
  size_t same = 0;
  if (demand.use != OrderUse::kGroup) {
    const auto equal = [](const LogicalSortKey& a, const LogicalSortKey& b) {
      return a.column == b.column && a.descending == b.descending && a.nulls_first == b.nulls_first;
    };
    while (same < keys.size() && same < demand.order.size() &&
           equal(keys[same], demand.order[same])) {
      ++same;
    }
    return same;
  }
  std::set<ColumnId> left;
  for (const LogicalSortKey& key : demand.order) left.insert(key.column);
  while (!left.empty() && same < keys.size() && left.erase(keys[same].column) == 1) ++same;
  return left.empty() ? demand.order.size() : 0;
}

BuiltNode PhysicalBuilder::BuildSort(const LogicalSort& node, const Demand& demand) {
  Demand below{.order = {}, .rows = demand.rows};
  if (Enabled("UseIndexOrder")) below.order = node.keys;
  BuiltNode input = BuildNode(*node.inputs[0], below);
  const size_t ordered = KeysGiven(node.keys, demand);
  if (!below.order.empty() && below.IsMetBy(input.ordered)) {
    input.ordered = ordered;
    return input;
  }
  auto out = std::make_unique<SortNode>();
  out->keys = KeysOf(node.keys, input.layout);
  out->sorted_keys = input.ordered;
  out->types = input.node->types;
  out->rows = input.node->rows;
  out->inputs.push_back(std::move(input.node));
  return {std::move(out), std::move(input.layout), ordered};
}

BuiltNode PhysicalBuilder::BuildLimit(const LogicalLimit& node, const Demand& demand) {
  if (!node.with_query.empty()) return BuildWithQuery(node);
  const bool sorts = !node.keys.empty();
  Demand below = demand;
  if (sorts) below = {.order = node.keys};
  below.rows = RowsWanted(node);
  below.skipped = RowsSkippedByScan(node);
  // Programs rely on a limit without an order taking the first branch of a union first.
  if (!Enabled("UseIndexOrder") || (!sorts && ReadsUnionAll(node))) below.order.clear();
  const bool may_search = sorts && !node.keys[0].descending && !node.keys[0].nulls_first &&
                          below.rows > 0 && below.rows <= kBatchRows && Enabled("SelectIndex") &&
                          !methods_.Discourages(PlanMethod::kIndexScan) &&
                          statement_.columns.Get(node.keys[0].column).type.id == TypeId::kFloat8;
  below.distance = may_search ? statement_.columns.Ref(node.keys[0].column) : nullptr;
  below.nearest_rows = below.rows;
  BuiltNode input = BuildNode(*node.inputs[0], below);
  const double rows = below.rows == 0 ? input.node->rows : std::min(input.node->rows, below.rows);
  if (input.node->rows > 1) {
    values_.MissParametersOf(node.limit);
    values_.MissParametersOf(node.offset);
  }
  std::vector<Type> types = input.node->types;
  PhysicalPtr out;
  if (!sorts || (!below.order.empty() && below.IsMetBy(input.ordered))) {
    auto limit = std::make_unique<LimitNode>();
    limit->limit = Resolve(node.limit, {});
    limit->offset = Resolve(node.offset, {});
    out = std::move(limit);
  } else {
    auto top = std::make_unique<TopNNode>();
    top->keys = KeysOf(node.keys, input.layout);
    top->sorted_keys = input.ordered;
    top->limit = Resolve(node.limit, {});
    top->offset = Resolve(node.offset, {});
    out = std::move(top);
  }
  out->types = std::move(types);
  out->rows = rows;
  out->inputs.push_back(std::move(input.node));
  if (may_search && input.ordered == 0) {
    ChooseNearest(static_cast<TopNNode*>(out.get()), indexed_);
  }
  const size_t ordered = sorts ? KeysGiven(node.keys, demand) : input.ordered;
  return {std::move(out), std::move(input.layout), ordered};
}

}  // namespace steno::sql
