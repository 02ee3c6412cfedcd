#include "sql/binder/expr/branch_guard.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"

namespace steno::sql {
namespace {

// Each branch repeats the conditions before it.
constexpr size_t kGuardNodesMax = 500;

bool ReadsOnly(const Expr& e, const IsAvailable& is_available) {
  std::set<int> used;
  CollectColumns(e, &used);
  return std::ranges::all_of(used, is_available);
}

// The arguments of a CASE up to `position`, changed to give `inner` where that argument is reached.
ExprPtr GuardInCase(const Expr& e, size_t position, ExprPtr inner) {
  const size_t first = e.flag ? 1 : 0;
  if (position == 0) return inner;
  // The first comparison with the operand is always made, and `inner` may refer to the operand.
  if (position == first) return nullptr;
  auto guard = std::make_shared<Expr>(e);
  guard->type = Type{TypeId::kBool};
  guard->args.resize(position);
  for (size_t result = first + 1; result < position; result += 2) {
    guard->args[result] = MakeBool(false);
  }
  guard->args.push_back(inner == nullptr ? MakeBool(true) : std::move(inner));
  if ((position - first) % 2 == 1) guard->args.push_back(MakeBool(false));
  return guard;
}

ExprPtr GuardInCoalesce(const Expr& e, size_t position, ExprPtr inner) {
  // IS NULL of a row also holds if all its fields are NULL.
  if (position == 0 || IsRowType(e.type.id)) return inner;
  auto before = std::make_shared<Expr>(e);
  before->args.resize(position);
  auto guard = std::make_shared<Expr>();
  guard->kind = ExprKind::kCase;
  guard->type = Type{TypeId::kBool};
  guard->args = {MakeIsNull(std::move(before)),
                 inner == nullptr ? MakeBool(true) : std::move(inner), MakeBool(false)};
  return guard;
}

// OR ends at the first argument that is true, and AND at the first that is false.
ExprPtr GuardInJunction(const Expr& e, size_t position, const ExprPtr& inner) {
  ExprList before(e.args.begin(), e.args.begin() + static_cast<std::ptrdiff_t>(position));
  auto guard = std::make_shared<Expr>();
  guard->kind = ExprKind::kCase;
  guard->type = Type{TypeId::kBool};
  guard->args = {
      e.kind == ExprKind::kOr ? MakeOr(std::move(before)) : MakeNot(MakeAnd(std::move(before))),
      MakeBool(false), inner == nullptr ? MakeBool(true) : inner};
  return guard;
}

class GuardFinder {
 public:
  GuardFinder(ColumnId column, const IsAvailable& is_available)
      : column_(column), is_available_(is_available) {}

  // Returns nullopt if `e` does not have the column, and null if it may read it for every row.
  // `is_top`: only ANDs are above `e`. These conjuncts become filters and joins instead.
  std::optional<ExprPtr> Find(const Expr& e, bool is_top) const {
    if (e.kind == ExprKind::kColumn && e.index == column_) return ExprPtr();
    const bool is_conjunction = is_top && e.kind == ExprKind::kAnd;
    std::optional<ExprPtr> found;
    for (size_t i = 0; i < e.args.size(); ++i) {
      std::optional<ExprPtr> inner = Find(*e.args[i], is_conjunction);
      if (!inner.has_value()) continue;
      if (found.has_value()) return ExprPtr();
      found = is_conjunction ? *std::move(inner) : GuardIn(e, i, *std::move(inner));
    }
    return found;
  }

  bool IsUsable(const Expr& guard) const {
    if (CountNodes(guard, kGuardNodesMax) > kGuardNodesMax) return false;
    return VolatilityOf(guard) != Volatility::kVolatile && ReadsOnly(guard, is_available_);
  }

 private:
  ExprPtr GuardIn(const Expr& e, size_t position, ExprPtr inner) const {
    if (e.kind == ExprKind::kCase) return GuardInCase(e, position, std::move(inner));
    if (e.kind == ExprKind::kCoalesce) return GuardInCoalesce(e, position, std::move(inner));
    if ((e.kind != ExprKind::kAnd && e.kind != ExprKind::kOr) || position == 0) return inner;
    ExprPtr guard = GuardInJunction(e, position, inner);
    return IsUsable(*guard) ? guard : inner;
  }

  const ColumnId column_;
  const IsAvailable& is_available_;
};

Expr AllOf(const ExprList& exprs) {
  Expr all;
  all.kind = ExprKind::kAnd;
  all.args = exprs;
  return all;
}

size_t CountMatches(const Expr& e, const std::function<bool(const Expr&)>& matches) {
  size_t count = 0;
  AnyNode(e, [&](const Expr& node) {
    count += matches(node) ? 1 : 0;
    return false;
  });
  return count;
}

// Adds the conditions that decide whether `e` reaches its one reference to a column. Returns false
// if one of them has no guard itself, or may depend on the effects of an earlier call.
bool CollectConditions(const Expr& e, const std::function<bool(const Expr&)>& is_column,
                       bool is_top, ExprList* conditions) {
  if (is_column(e)) return true;
  const auto has_column = [&](const ExprPtr& arg) { return AnyNode(*arg, is_column); };
  const auto position =
      static_cast<size_t>(std::ranges::find_if(e.args, has_column) - e.args.begin());
  const bool is_conjunction = is_top && e.kind == ExprKind::kAnd;
  const bool is_case = e.kind == ExprKind::kCase;
  const size_t first = is_case && e.flag ? 1 : 0;
  const bool branches = is_case || e.kind == ExprKind::kCoalesce || e.kind == ExprKind::kOr ||
                        (e.kind == ExprKind::kAnd && !is_conjunction);
  if (position > 0 && position == first) return false;
  if (position > 0 && e.kind == ExprKind::kCoalesce && IsRowType(e.type.id)) return false;
  for (size_t i = 0; i < position; ++i) {
    const bool is_result = is_case && i >= first && (i - first) % 2 == 1;
    if (branches && !is_result) conditions->push_back(e.args[i]);
    if (!branches && AnyNode(*e.args[i], IsVolatileCall)) return false;
  }
  return CollectConditions(*e.args[position], is_column, is_conjunction, conditions);
}

// Whether it refers to the operand of a CASE around it.
bool ReadsOperand(const Expr& e) {
  if (e.kind == ExprKind::kCase && e.flag) return ReadsOperand(*e.args[0]);
  return e.kind == ExprKind::kCaseTest ||
         std::ranges::any_of(e.args, [](const ExprPtr& arg) { return ReadsOperand(*arg); });
}

}  // namespace

bool IsVolatileCall(const Expr& e) {
  if (IsRoutineCall(e)) return IsVolatileRoutineCall(e);
  return e.kind == ExprKind::kFunction && e.function->volatility == Volatility::kVolatile;
}

ExprList VolatileConditionsBefore(ColumnId column, const ExprList& exprs,
                                  const IsAvailable& is_available) {
  const Expr all = AllOf(exprs);
  const auto is_column = [column](const Expr& e) {
    return e.kind == ExprKind::kColumn && e.index == column;
  };
  ExprList conditions;
  if (CountMatches(all, is_column) != 1) return {};
  if (!CollectConditions(all, is_column, /*is_top=*/true, &conditions)) return {};
  constexpr size_t kNodesAroundCondition = 5;
  size_t nodes = 0;
  ExprList found;
  for (const ExprPtr& condition : conditions) {
    nodes += CountNodes(*condition, kGuardNodesMax) + kNodesAroundCondition;
    if (nodes > kGuardNodesMax || !ReadsOnly(*condition, is_available)) return {};
    if (VolatilityOf(*condition) != Volatility::kVolatile) continue;
    const auto is_it = [&](const Expr& e) { return &e == condition.get(); };
    if (ReadsOperand(*condition) || CountMatches(all, is_it) != 1) return {};
    found.push_back(condition);
  }
  return found;
}

ExprPtr GuardOf(ColumnId column, const ExprList& exprs, const IsAvailable& is_available) {
  const Expr all = AllOf(exprs);
  const GuardFinder finder(column, is_available);
  ExprPtr guard = finder.Find(all, /*is_top=*/true).value_or(nullptr);
  return guard != nullptr && finder.IsUsable(*guard) ? guard : nullptr;
}

}  // namespace steno::sql
