#include "sql/binder/object_names.h"

#include <algorithm>

namespace steno::sql {
namespace {

bool HoldsObjectIds(TypeId type) {
  return IsReg(type) || IsReg(ElementOf(type));
}

bool MayPrintArgument(const Expr& e) {
  const bool converts =
      e.kind == ExprKind::kFunction || e.kind == ExprKind::kCast || e.kind == ExprKind::kRow;
  const TypeId result = e.type.id;
  if (!converts || result == TypeId::kBool || result == TypeId::kOid || IsInteger(result)) {
    return false;
  }
  return std::ranges::any_of(
      e.args, [](const ExprPtr& arg) { return arg != nullptr && HoldsObjectIds(arg->type.id); });
}

bool PlanPrintsObjectNames(const LogicalNode& node) {
  // The expressions of these nodes are the arguments of their calls.
  const bool calls = node.kind == LogicalKind::kAggregate || node.kind == LogicalKind::kWindow;
  bool prints = false;
  ForEachExpr(node, [&](const ExprPtr& e) {
    if (prints || e == nullptr) return;
    prints = (calls && HoldsObjectIds(e->type.id)) || AnyNode(*e, MayPrintArgument);
  });
  return prints || std::ranges::any_of(node.inputs, [](const LogicalPtr& input) {
           return PlanPrintsObjectNames(*input);
         });
}

}  // namespace

bool PrintsObjectNames(const LogicalStatement& statement) {
  const auto in_plan = [](const auto& part) {
    return part.plan != nullptr && PlanPrintsObjectNames(*part.plan);
  };
  return std::ranges::any_of(statement.output,
                             [](const auto& column) { return HoldsObjectIds(column.type.id); }) ||
         PlanPrintsObjectNames(*statement.root) ||
         std::ranges::any_of(statement.init_plans, in_plan) ||
         std::ranges::any_of(statement.ctes, in_plan);
}

}  // namespace steno::sql
