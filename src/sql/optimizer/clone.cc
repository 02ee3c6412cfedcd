#include "sql/optimizer/clone.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace steno::sql {
namespace {

template <typename Node, typename Fill>
LogicalPtr CloneOf(const Node& node, Fill fill) {
  auto out = std::make_unique<Node>();
  out->columns = node.columns;
  fill(*out);
  for (const LogicalPtr& input : node.inputs) {
    out->inputs.push_back(Clone(*input));
    if (out->inputs.back() == nullptr) return nullptr;
  }
  return out;
}

// Whether the node is a scan, and gives no NULL in that column.
bool ScansWithoutNulls(const LogicalNode& node, ColumnId column) {
  if (node.kind != LogicalKind::kScan) return false;
  const auto& scan = As<LogicalScan>(node);
  const auto at = std::ranges::find(scan.columns, column);
  if (at == scan.columns.end()) return false;
  const int ordinal = scan.ordinals[static_cast<size_t>(at - scan.columns.begin())];
  return scan.table->columns[static_cast<size_t>(ordinal)].not_null ||
         std::ranges::any_of(scan.filters, [&](const ExprPtr& e) {
           return e->kind == ExprKind::kIsNull && e->negated &&
                  e->args[0]->kind == ExprKind::kColumn && e->args[0]->index == column;
         });
}

// Whether the aggregate takes one row at the end of an order, as SeekMinMax has it, and comes to
// the same over all rows.
bool IsEnd(const LogicalAggregate& aggregate) {
  const bool one = aggregate.calls.size() == 1 && aggregate.groups.empty() &&
                   aggregate.sets.empty() && aggregate.inputs[0]->kind == LogicalKind::kLimit;
  if (!one) return false;
  const auto& limit = As<LogicalLimit>(*aggregate.inputs[0]);
  const AggregateCall& call = aggregate.calls[0];
  const bool last = call.aggregate->name == "max";
  const Expr* const rows = limit.limit.get();
  return (last || call.aggregate->name == "min") && call.filter == nullptr && rows != nullptr &&
         IsConstant(*rows) && !rows->value.is_null() && rows->value.as_int() == 1 &&
         limit.offset == nullptr && limit.keys.size() == 1 && limit.keys[0].descending == last &&
         call.args[0]->kind == ExprKind::kColumn && call.args[0]->index == limit.keys[0].column &&
         ScansWithoutNulls(*limit.inputs[0], limit.keys[0].column);
}

LogicalPtr CloneAggregate(const LogicalAggregate& node) {
  auto out = std::make_unique<LogicalAggregate>();
  out->columns = node.columns;
  out->groups = node.groups;
  out->calls = node.calls;
  out->sets = node.sets;
  const LogicalNode& input = *node.inputs[0];
  out->inputs.push_back(Clone(IsEnd(node) ? *input.inputs[0] : input));
  return out->inputs[0] == nullptr ? nullptr : std::move(out);
}

}  // namespace

LogicalPtr Clone(const LogicalNode& node) {
  switch (node.kind) {
    case LogicalKind::kScan: {
      const auto& scan = As<LogicalScan>(node);
      return CloneOf(scan, [&](LogicalScan& out) {
        out.table = scan.table;
        out.alias = scan.alias;
        out.ordinals = scan.ordinals;
        out.filters = scan.filters;
        out.secured = scan.secured;
      });
    }
    case LogicalKind::kFilter:
      return CloneOf(As<LogicalFilter>(node), [&](LogicalFilter& out) {
        out.predicate = As<LogicalFilter>(node).predicate;
      });
    case LogicalKind::kProject:
      return CloneOf(As<LogicalProject>(node),
                     [&](LogicalProject& out) { out.exprs = As<LogicalProject>(node).exprs; });
    case LogicalKind::kJoin:
      return CloneOf(As<LogicalJoin>(node), [&](LogicalJoin& out) {
        out.type = As<LogicalJoin>(node).type;
        out.is_explicit = As<LogicalJoin>(node).is_explicit;
        out.condition = As<LogicalJoin>(node).condition;
      });
    case LogicalKind::kAggregate:
      return CloneAggregate(As<LogicalAggregate>(node));
    case LogicalKind::kSetOp:
      return CloneOf(As<LogicalSetOp>(node), [&](LogicalSetOp& out) {
        out.op = As<LogicalSetOp>(node).op;
        out.all = As<LogicalSetOp>(node).all;
      });
    default:
      return nullptr;
  }
}

}  // namespace steno::sql
