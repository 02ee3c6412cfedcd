#include "sql/optimizer/implies.h"

#include <algorithm>
#include <utility>

#include "sql/expr/eval.h"
#include "sql/expr/function.h"
#include "sql/optimizer/restrictions.h"
#include "sql/types/cast.h"
#include "sql/types/identical.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// Whether `e` is true where its only column has the value.
bool HoldsAt(const Expr& e, const Expr& column, Datum value) {
  const bool decided = VolatilityOf(e) == Volatility::kImmutable && !AnyNode(e, [&](const Expr& n) {
                         return (n.kind == ExprKind::kColumn && n.index != column.index) ||
                                n.kind == ExprKind::kParameter || n.kind == ExprKind::kExecParam;
                       });
  if (!decided) return false;
  // A row of numeric(5,2) that equals 1.5 holds 1.50.
  if (column.type.id == TypeId::kNumeric && !value.is_null()) {
    SqlResult<Datum> stored = ApplyTypmod(column.type, std::move(value), CastContext::kAssignment);
    if (!stored.has_value()) return false;
    value = *std::move(stored);
  }
  const ExprPtr at = Rewrite(std::make_shared<const Expr>(e), [&](const ExprPtr& n) -> ExprPtr {
    return n->kind == ExprKind::kColumn ? MakeConstant(n->type, value) : nullptr;
  });
  EvalContext context;
  const SqlResult<Datum> holds = EvaluateConstant(*at, context);
  return holds.has_value() && !holds->is_null() && holds->as_bool();
}

// Whether `condition` names all values that the column may have, and `needed` holds for each.
bool HoldsForAll(const Expr& condition, const Expr& needed) {
  const bool equal = condition.kind == ExprKind::kFunction && condition.function->is_operator &&
                     condition.function->name == "=" && condition.args.size() == 2;
  const bool lists = condition.kind == ExprKind::kInList && !condition.negated;
  if (needed.type.id != TypeId::kBool || (!equal && !lists)) return false;
  const Expr& column = *StripRelabels(condition.args[0]);
  if (column.kind != ExprKind::kColumn || !TreatsEqualValuesAlike(needed)) return false;
  // A COLLATE clause can make the comparison accept more than the column's own equality does.
  const TypeId compared = condition.args[0]->type.id;
  if (compared != column.type.id && IsCollated(compared)) return false;
  return std::all_of(condition.args.begin() + 1, condition.args.end(), [&](const ExprPtr& value) {
    return IsConstant(*value) && SameKeys(value->type.id, column.type.id) &&
           Uncollated(value->type.id) == Uncollated(column.type.id) &&
           HoldsAt(needed, column, value->value);
  });
}

bool OnlyCompares(const Expr& e) {
  constexpr std::string_view kComparisons[] = {"=", "<>", "<", "<=", ">", ">="};
  if (e.kind == ExprKind::kIsNull) return true;
  return e.function != nullptr && e.function->is_operator &&
         std::ranges::count(kComparisons, e.function->name) > 0;
}

}  // namespace

bool TreatsEqualValuesAlike(const Expr& e) {
  if (e.kind == ExprKind::kColumn) return EqualityIsIdentity(e.type);
  // NULLIF returns its argument.
  const bool compares = OnlyCompares(e) && e.kind != ExprKind::kNullIf;
  return std::ranges::all_of(e.args, [&](const ExprPtr& arg) {
    return (compares && arg->kind == ExprKind::kColumn) || TreatsEqualValuesAlike(*arg);
  });
}

bool Implies(const Expr& condition, const Expr& needed) {
  if (Equal(condition, needed) || HoldsForAll(condition, needed)) return true;
  const bool compares = condition.kind == ExprKind::kFunction && condition.function->is_operator &&
                        condition.function->strict && condition.args.size() == 2;
  const bool lists = condition.kind == ExprKind::kInList && !condition.negated;
  if (needed.kind == ExprKind::kIsNull && needed.negated) {
    // Only what is there compares as true.
    const auto is_it = [&](const ExprPtr& arg) {
      return Equal(*StripRelabels(arg), *StripRelabels(needed.args[0]));
    };
    return lists ? is_it(condition.args[0])
                 : compares && (is_it(condition.args[0]) || is_it(condition.args[1]));
  }
  // active = true.
  return compares && condition.function->name == "=" && IsTrueConstant(*condition.args[1]) &&
         Equal(*condition.args[0], needed);
}

}  // namespace steno::sql
