// DeriveConditions: where a = b and b = 5 hold, a = 5 does, too, and may select an index of its own
// table, which is where it then moves. Comparisons alone are made: a column never takes another's
// place, since 1.0 and 1.00 are equal and not the same.
#include <algorithm>
#include <utility>

#include "sql/optimizer/equalities.h"
#include "sql/optimizer/restrictions.h"
#include "sql/optimizer/rules.h"

namespace steno::sql {
namespace {

// Whether one of them compares the column with the value.
bool HasValue(const ExprList& equalities, const EqualTerms::Column& column, const Expr& value) {
  return std::ranges::any_of(equalities, [&](const ExprPtr& e) {
    const auto is = [&](const ExprPtr& a, const ExprPtr& b) {
      return Equal(*a, *column.expr) && Equal(*b, value);
    };
    return is(e->args[0], e->args[1]) || is(e->args[1], e->args[0]);
  });
}

// Adds to the condition what follows from it and from what holds of its inputs. Of an outer join it
// decides only which rows of the other side match: nothing is added for the side that it keeps.
bool DeriveInto(LogicalJoin* join) {
  if (join->condition == nullptr || join->type == JoinType::kFull) return false;
  const bool inner = join->type == JoinType::kInner;
  const size_t kept = join->type == JoinType::kRight ? 1 : 0;
  const std::set<ColumnId> fixed(join->inputs[kept]->columns.begin(),
                                 join->inputs[kept]->columns.end());
  std::set<ColumnId> columns = fixed;
  columns.insert(join->inputs[1 - kept]->columns.begin(), join->inputs[1 - kept]->columns.end());
  ExprList conjuncts;
  SplitConjuncts(join->condition, &conjuncts);
  ExprList equalities;
  for (const LogicalPtr& input : join->inputs) CollectEqualities(*input, &equalities);
  for (const ExprPtr& e : conjuncts) {
    if (AsEquality(*e) != nullptr) equalities.push_back(e);
  }
  const auto is_value = [&](const Expr& e) {
    return VolatilityOf(e) != Volatility::kVolatile && !AnyNode(e, [&](const Expr& n) {
             return n.kind == ExprKind::kColumn && columns.contains(n.index);
           });
  };
  const size_t before = conjuncts.size();
  for (const EqualTerms& group : GroupEqualities(equalities, is_value)) {
    if (group.value == nullptr) continue;
    for (const EqualTerms::Column& column : group.columns) {
      const bool wanted =
          (inner || !fixed.contains(column.id)) && !HasValue(equalities, column, *group.value);
      ExprPtr derived = wanted ? MakeEquality(column.expr, group.value) : nullptr;
      if (derived != nullptr) conjuncts.push_back(std::move(derived));
    }
  }
  if (conjuncts.size() == before) return false;
  join->condition = MakeAnd(std::move(conjuncts));
  return true;
}

// An inner join sees what holds of all inner joins below it: the uppermost is enough.
bool Derive(LogicalNode& node, bool below_inner) {
  const bool join = node.kind == LogicalKind::kJoin;
  const bool inner = join && As<LogicalJoin>(node).type == JoinType::kInner;
  bool changed = join && !(inner && below_inner) && DeriveInto(&As<LogicalJoin>(node));
  for (LogicalPtr& input : node.inputs) changed = Derive(*input, inner) || changed;
  return changed;
}

}  // namespace

void DeriveConditions(LogicalStatement* statement) {
  bool changed = false;
  ForEachRoot(statement, [&](LogicalPtr& root) { changed = Derive(*root, false) || changed; });
  if (changed) PushDownPredicates(statement);
}

}  // namespace steno::sql
