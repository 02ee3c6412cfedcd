#include <algorithm>
#include <utility>

#include "sql/expr/eval.h"
#include "sql/expr/function.h"
#include "sql/expr/wide_values.h"
#include "sql/optimizer/rules.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {
namespace {

bool AllConstant(const Expr& e) {
  return !e.args.empty() &&
         std::all_of(e.args.begin(), e.args.end(), [](const ExprPtr& a) { return IsConstant(*a); });
}

bool IsFalseConstant(const Expr& e) {
  return IsConstant(e) && !e.value.is_null() && !e.value.as_bool();
}

// a = 1 OR a = 2 OR ..: a IN (1, 2, ..), which is looked up by hash. Null: it is something else, or
// short enough as it is.
ExprPtr ListOf(const Expr& disjunction) {
  constexpr size_t kMembersMin = 100;
  const Expr& first = *disjunction.args[0];
  const auto is_member = [&](const ExprPtr& e) {
    return e->kind == ExprKind::kFunction && e->function == first.function && e->args.size() == 2 &&
           IsConstant(*e->args[1]) && Equal(*e->args[0], *first.args[0]);
  };
  const bool lists = disjunction.args.size() >= kMembersMin && first.kind == ExprKind::kFunction &&
                     first.function->is_operator && first.function->name == "=" &&
                     first.args[0]->kind == ExprKind::kColumn &&
                     std::ranges::all_of(disjunction.args, is_member);
  if (!lists) return nullptr;
  auto list = std::make_shared<Expr>();
  list->kind = ExprKind::kInList;
  list->type = disjunction.type;
  list->function = first.function;
  list->position = first.position;
  list->args.push_back(first.args[0]);
  for (const ExprPtr& member : disjunction.args) list->args.push_back(member->args[1]);
  return list;
}

// AND without its true members, OR without its false ones; decided where a member decides it.
ExprPtr SimplifyJunction(const ExprPtr& e) {
  const bool conjunction = e->kind == ExprKind::kAnd;
  if (!conjunction) {
    if (ExprPtr list = ListOf(*e)) return list;
  }
  ExprList kept;
  for (const ExprPtr& arg : e->args) {
    const bool neutral = conjunction ? IsTrueConstant(*arg) : IsFalseConstant(*arg);
    const bool decisive = conjunction ? IsFalseConstant(*arg) : IsTrueConstant(*arg);
    // What stands before it might fail; PostgreSQL drops it all the same.
    if (decisive) return arg;
    if (!neutral) kept.push_back(arg);
  }
  if (kept.size() == e->args.size()) return nullptr;
  return conjunction ? MakeAnd(std::move(kept)) : MakeOr(std::move(kept));
}

// Returns `part` to stand for `whole`; null if that would change the type.
ExprPtr InPlaceOf(const Expr& whole, const ExprPtr& part) {
  return part->type == whole.type ? part : nullptr;
}

// A CASE without an operand whose first conditions are constants; null if they decide nothing.
ExprPtr DecideCase(const Expr& e) {
  for (size_t i = 0; i + 1 < e.args.size(); i += 2) {
    if (!IsConstant(*e.args[i])) return nullptr;
    if (IsTrueConstant(*e.args[i])) return InPlaceOf(e, e.args[i + 1]);
  }
  return InPlaceOf(e, e.args.back());
}

// The same for COALESCE.
ExprPtr DecideCoalesce(const Expr& e) {
  size_t first = 0;
  while (first + 1 < e.args.size() && IsNullConstant(*e.args[first])) ++first;
  const bool decides = first + 1 == e.args.size() || IsConstant(*e.args[first]);
  return decides ? InPlaceOf(e, e.args[first]) : nullptr;
}

// Values that became longer than what they are computed from stay in the plan without account: a
// few of them may.
constexpr int64_t kGrowthMax = 4 << 10;
constexpr int64_t kStatementGrowthMax = 1 << 20;

// Whether a function is about to make a long value of short ones: repeat('x', 1000000).
bool MayGrow(const ExprPtr& e) {
  if (e->kind != ExprKind::kFunction || !ComputesWideValue(e)) return false;
  return std::any_of(e->args.begin(), e->args.end(), [](const ExprPtr& arg) {
    const Datum& value = arg->value;
    if (IsSearchName(arg->type.id)) return false;  // a number that is no amount
    if (value.kind() == Datum::Kind::kInt) return value.as_int() > kGrowthMax;
    return HeapBytesOf(value) > kGrowthMax;
  });
}

// Indexes may have `float || text`, so it counts as immutable. But extra_float_digits decides it.
bool PrintsFloatBySetting(const Expr& e) {
  return e.function != nullptr && e.function->volatility != Volatility::kImmutable &&
         std::ranges::any_of(e.args, [](const ExprPtr& arg) {
           return arg->type.id == TypeId::kFloat4 || arg->type.id == TypeId::kFloat8;
         });
}

ExprPtr Fold(const ExprPtr& e, int64_t* growth) {
  const auto again = [growth](const ExprPtr& n) { return Fold(n, growth); };
  if (e->kind == ExprKind::kAnd || e->kind == ExprKind::kOr) return SimplifyJunction(e);
  if (e->kind == ExprKind::kCase && e->flag && IsConstant(*e->args[0])) {
    return Rewrite(WithConstantOperand(*e, e->args[0]), again);
  }
  if (!AllConstant(*e)) {
    if (e->kind == ExprKind::kCase && !e->flag && !e->negated) return DecideCase(*e);
    return e->kind == ExprKind::kCoalesce ? DecideCoalesce(*e) : nullptr;
  }
  if (VolatilityOf(*e) != Volatility::kImmutable) return nullptr;
  const bool set = e->kind == ExprKind::kFunction && e->function->set_kernel != nullptr;
  if (set || e->kind == ExprKind::kRow || MayGrow(e) || PrintsFloatBySetting(*e)) return nullptr;
  EvalContext context;
  SqlResult<Datum> value = EvaluateConstant(*e, context);
  // What fails is left for the execution, which may never come to it.
  if (!value.has_value()) return nullptr;
  int64_t grown = HeapBytesOf(*value);
  for (const ExprPtr& arg : e->args) {
    grown -= HeapBytesOf(arg->value) + static_cast<int64_t>(sizeof(Expr));
  }
  if (grown > std::min(kGrowthMax, kStatementGrowthMax - *growth)) return nullptr;
  *growth += std::max<int64_t>(grown, 0);
  auto constant = std::make_shared<Expr>(*MakeConstant(e->type, *std::move(value)));
  constant->position = e->position;
  return constant;
}

void FoldTree(LogicalNode& node, int64_t* growth) {
  ForEachColumnExpr(node, [&](ExprPtr& e) {
    e = Rewrite(e, [growth](const ExprPtr& n) { return Fold(n, growth); });
  });
  for (LogicalPtr& input : node.inputs) FoldTree(*input, growth);
}

}  // namespace

void FoldConstants(LogicalStatement* statement) {
  int64_t growth = 0;
  ForEachRoot(statement, [&](LogicalPtr& root) { FoldTree(*root, &growth); });
}

}  // namespace steno::sql
