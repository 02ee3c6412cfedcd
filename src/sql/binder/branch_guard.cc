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
  GuardFinder(ColumnId column, const std::vector<ColumnId>& available)
      : column_(column), available_(available) {}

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
    // Each branch repeats the conditions before it.
    constexpr size_t kGuardNodesMax = 500;
    if (CountNodes(guard, kGuardNodesMax) > kGuardNodesMax) return false;
    std::set<int> used;
    CollectColumns(guard, &used);
    const auto is_available = [this](int id) { return std::ranges::count(available_, id) > 0; };
    return VolatilityOf(guard) != Volatility::kVolatile && std::ranges::all_of(used, is_available);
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
  const std::vector<ColumnId>& available_;
};

}  // namespace

ExprPtr GuardOf(ColumnId column, const ExprList& exprs, const std::vector<ColumnId>& available) {
  Expr all;
  all.kind = ExprKind::kAnd;
  all.args = exprs;
  const GuardFinder finder(column, available);
  ExprPtr guard = finder.Find(all, /*is_top=*/true).value_or(nullptr);
  return guard != nullptr && finder.IsUsable(*guard) ? guard : nullptr;
}

}  // namespace steno::sql
