#include "sql/binder/branch_guard.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace steno::sql {
namespace {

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

// Returns nullopt if `e` does not have the column, and null if it may read it for every row.
std::optional<ExprPtr> FindGuard(ColumnId column, const Expr& e) {
  if (e.kind == ExprKind::kColumn && e.index == column) return ExprPtr();
  std::optional<ExprPtr> found;
  for (size_t i = 0; i < e.args.size(); ++i) {
    std::optional<ExprPtr> inner = FindGuard(column, *e.args[i]);
    if (!inner.has_value()) continue;
    if (found.has_value()) return ExprPtr();
    found = e.kind == ExprKind::kCase       ? GuardInCase(e, i, *std::move(inner))
            : e.kind == ExprKind::kCoalesce ? GuardInCoalesce(e, i, *std::move(inner))
                                            : *std::move(inner);
  }
  return found;
}

}  // namespace

ExprPtr GuardOf(ColumnId column, const ExprList& exprs, const std::vector<ColumnId>& available) {
  Expr all;
  all.kind = ExprKind::kRow;
  all.args = exprs;
  ExprPtr guard = FindGuard(column, all).value_or(nullptr);
  // Each branch repeats the conditions before it.
  constexpr size_t kGuardNodesMax = 500;
  if (guard == nullptr || CountNodes(*guard, kGuardNodesMax) > kGuardNodesMax ||
      VolatilityOf(*guard) == Volatility::kVolatile) {
    return nullptr;
  }
  std::set<int> used;
  CollectColumns(*guard, &used);
  const auto is_available = [&](int id) { return std::ranges::count(available, id) > 0; };
  return std::ranges::all_of(used, is_available) ? guard : nullptr;
}

}  // namespace steno::sql
