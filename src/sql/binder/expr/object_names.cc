#include "sql/binder/expr/object_names.h"

#include <algorithm>
#include <functional>

#include "sql/expr/function.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

using HoldsNames = std::function<bool(TypeId)>;

bool MayUseNames(const Expr& e, const HoldsNames& holds) {
  const bool converts = IsAnyCall(e) || e.kind == ExprKind::kCast || e.kind == ExprKind::kRow;
  const TypeId result = e.type.id;
  // A default is bound apart from its statement, and may look a name up.
  if (e.kind == ExprKind::kCast && holds(result) && IsStringType(e.args[0]->type.id)) return true;
  // The functions of text search take the number alone.
  if (e.function != nullptr && std::ranges::any_of(e.function->params, IsSearchName)) return false;
  if (!converts || result == TypeId::kBool || result == TypeId::kOid || IsInteger(result)) {
    return false;
  }
  return std::ranges::any_of(
      e.args, [&holds](const ExprPtr& arg) { return arg != nullptr && holds(arg->type.id); });
}

bool PlanPrintsObjectNames(const LogicalNode& node, const HoldsNames& holds) {
  // The expressions of these nodes are the arguments of their calls.
  const bool calls = node.kind == LogicalKind::kAggregate || node.kind == LogicalKind::kWindow;
  bool prints = false;
  ForEachExpr(node, [&](const ExprPtr& e) {
    if (prints || e == nullptr) return;
    prints = (calls && holds(e->type.id)) ||
             AnyNode(*e, [&holds](const Expr& part) { return MayUseNames(part, holds); });
  });
  return prints || std::ranges::any_of(node.inputs, [&holds](const LogicalPtr& input) {
           return PlanPrintsObjectNames(*input, holds);
         });
}

bool StatementPrintsNames(const LogicalStatement& statement, const HoldsNames& holds) {
  const auto in_plan = [&holds](const auto& part) {
    return part.plan != nullptr && PlanPrintsObjectNames(*part.plan, holds);
  };
  return std::ranges::any_of(statement.output,
                             [&holds](const auto& column) { return holds(column.type.id); }) ||
         PlanPrintsObjectNames(*statement.root, holds) ||
         std::ranges::any_of(statement.init_plans, in_plan) ||
         std::ranges::any_of(statement.ctes, in_plan);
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

bool HoldsSearchNames(TypeId type) {
  return IsSearchName(type) || type == kRegConfigArrayType || type == kRegDictionaryArrayType;
}

bool PrintsObjectNames(const LogicalStatement& statement, const OwnTypes* own) {
  return StatementPrintsNames(statement, [own](TypeId type) { return HoldsObjectIds(type, own); });
}

bool PrintsSearchNames(const LogicalStatement& statement) {
  return StatementPrintsNames(statement, HoldsSearchNames);
}

}  // namespace steno::sql
