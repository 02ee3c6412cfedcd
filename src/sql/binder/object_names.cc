#include "sql/binder/object_names.h"

#include <algorithm>

namespace steno::sql {
namespace {

bool MayUseNames(const Expr& e, const OwnTypes* own) {
  const bool converts =
      e.kind == ExprKind::kFunction || e.kind == ExprKind::kCast || e.kind == ExprKind::kRow;
  const TypeId result = e.type.id;
  // A default is bound apart from its statement, and may look a name up.
  if (e.kind == ExprKind::kCast && IsReg(result) && IsStringType(e.args[0]->type.id)) return true;
  if (!converts || result == TypeId::kBool || result == TypeId::kOid || IsInteger(result)) {
    return false;
  }
  return std::ranges::any_of(e.args, [own](const ExprPtr& arg) {
    return arg != nullptr && HoldsObjectIds(arg->type.id, own);
  });
}

bool PlanPrintsObjectNames(const LogicalNode& node, const OwnTypes* own) {
  // The expressions of these nodes are the arguments of their calls.
  const bool calls = node.kind == LogicalKind::kAggregate || node.kind == LogicalKind::kWindow;
  bool prints = false;
  ForEachExpr(node, [&](const ExprPtr& e) {
    if (prints || e == nullptr) return;
    prints = (calls && HoldsObjectIds(e->type.id, own)) ||
             AnyNode(*e, [own](const Expr& part) { return MayUseNames(part, own); });
  });
  return prints || std::ranges::any_of(node.inputs, [own](const LogicalPtr& input) {
           return PlanPrintsObjectNames(*input, own);
         });
}

}  // namespace

bool HoldsObjectIds(TypeId type, const OwnTypes* own) {
  if (IsTrueArray(type)) type = ElementOf(type);
  if (IsReg(type)) return true;
  const auto* const fields = own != nullptr && IsComposite(type) ? own->FieldsOf(type) : nullptr;
  return fields != nullptr && std::ranges::any_of(*fields, [own](const TypeField& field) {
           return HoldsObjectIds(field.type.id, own);
         });
}

bool PrintsObjectNames(const LogicalStatement& statement, const OwnTypes* own) {
  const auto in_plan = [own](const auto& part) {
    return part.plan != nullptr && PlanPrintsObjectNames(*part.plan, own);
  };
  return std::ranges::any_of(
             statement.output,
             [own](const auto& column) { return HoldsObjectIds(column.type.id, own); }) ||
         PlanPrintsObjectNames(*statement.root, own) ||
         std::ranges::any_of(statement.init_plans, in_plan) ||
         std::ranges::any_of(statement.ctes, in_plan);
}

}  // namespace steno::sql
