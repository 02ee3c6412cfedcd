// Window functions and recursive queries.
#include <utility>

#include "sql/optimizer/physical_builder.h"

namespace steno::sql {

AggregateCall PhysicalBuilder::ResolveCall(AggregateCall call,
                                           const std::vector<ColumnId>& layout) const {
  call.args = ResolveAll(call.args, layout);
  call.filter = Resolve(call.filter, layout);
  for (AggregateCall::Order& order : call.order_by) order.expr = Resolve(order.expr, layout);
  return call;
}

BuiltNode PhysicalBuilder::BuildWindow(const LogicalWindow& node) {
  BuiltNode input = BuildNode(*node.inputs[0]);
  auto out = std::make_unique<WindowNode>();
  for (ColumnId id : node.partition) out->partition_slots.push_back(SlotOf(input.layout, id));
  out->order = KeysOf(node.order, input.layout);
  out->frame = node.frame;
  out->frame.start_offset = Resolve(node.frame.start_offset, {});
  out->frame.end_offset = Resolve(node.frame.end_offset, {});
  for (const WindowCall& call : node.calls) {
    out->calls.push_back({call.function, ResolveCall(call.call, input.layout)});
  }
  std::vector<ColumnId> layout = input.layout;
  layout.insert(layout.end(), node.columns.end() - static_cast<std::ptrdiff_t>(node.calls.size()),
                node.columns.end());
  out->types = TypesOf(layout);
  out->rows = input.node->rows;
  out->inputs.push_back(std::move(input.node));
  return {std::move(out), std::move(layout)};
}

BuiltNode PhysicalBuilder::BuildRecursiveUnion(const LogicalRecursiveUnion& node) {
  auto out = std::make_unique<RecursiveUnionNode>();
  out->all = node.all;
  out->work_table = node.work_table;
  // Nothing tells how a recursion grows. In a much larger round, lookup joins read the table.
  constexpr double kGrowth = 10;
  constexpr double kRounds = 10;
  PhysicalPtr first = Arrange(BuildNode(*node.inputs[0]), node.inputs[0]->columns).node;
  round_rows_[node.work_table] =
      std::clamp(first->rows * kGrowth, 1.0, std::max(first->rows, kTableRows));
  PhysicalPtr round = Arrange(BuildNode(*node.inputs[1]), node.inputs[1]->columns).node;
  out->rows = first->rows + (round->rows * kRounds);
  out->inputs.push_back(std::move(first));
  out->inputs.push_back(std::move(round));
  out->types = TypesOf(node.columns);
  return {std::move(out), node.columns};
}

BuiltNode PhysicalBuilder::BuildWorkTableScan(const LogicalWorkTableScan& node) {
  auto out = std::make_unique<WorkTableScanNode>();
  out->work_table = node.work_table;
  out->alias = node.alias;
  out->ordinals = node.ordinals;
  out->types = TypesOf(node.columns);
  const auto round = round_rows_.find(node.work_table);
  out->rows = node.rows > 0 ? node.rows : round != round_rows_.end() ? round->second : kTableRows;
  return {std::move(out), node.columns};
}

}  // namespace steno::sql
