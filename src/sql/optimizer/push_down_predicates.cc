#include <algorithm>
#include <map>
#include <utility>

#include "sql/expr/function.h"
#include "sql/expr/host_calls.h"
#include "sql/expr/routine_calls.h"
#include "sql/optimizer/effects/effects.h"
#include "sql/optimizer/implies.h"
#include "sql/optimizer/restrictions.h"
#include "sql/optimizer/rules.h"
#include "sql/plan/substitution.h"
#include "sql/types/identical.h"

namespace steno::sql {
namespace {

using IdSet = std::set<ColumnId>;

IdSet SetOf(const std::vector<ColumnId>& ids) {
  return IdSet(ids.begin(), ids.end());
}

// Whether `e` refers to none of `ids`.
bool Avoids(const Expr& e, const IdSet& ids) {
  return !AnyNode(
      e, [&](const Expr& n) { return n.kind == ExprKind::kColumn && ids.contains(n.index); });
}

// The number of nodes, as a tree, once `e`'s columns are replaced; counts no further than the
// limit.
size_t NodesAfter(const Expr& e, const std::map<ColumnId, ExprPtr>& by) {
  if (e.kind == ExprKind::kColumn) {
    const auto it = by.find(e.index);
    return it == by.end() ? 1 : NodesAfter(*it->second, {});
  }
  size_t nodes = 1;
  for (const ExprPtr& arg : e.args) {
    nodes += NodesAfter(*arg, by);
    if (nodes > kSubstitutedNodesMax) break;
  }
  return nodes;
}

// Replaces columns by what they are computed from.
ExprPtr Substitute(const ExprPtr& e, const std::map<ColumnId, ExprPtr>& by) {
  return Rewrite(e, [&](const ExprPtr& n) -> ExprPtr {
    if (n->kind != ExprKind::kColumn) return nullptr;
    const auto it = by.find(n->index);
    return it == by.end() ? nullptr : it->second;
  });
}

// Takes the members that satisfy `predicate` out of `list`.
template <typename Predicate>
ExprList TakeIf(ExprList* list, Predicate predicate) {
  ExprList taken;
  ExprList rest;
  for (ExprPtr& e : *list) (predicate(*e) ? taken : rest).push_back(std::move(e));
  *list = std::move(rest);
  return taken;
}

void Push(LogicalPtr& node, ExprList conjuncts);

void FilterHere(LogicalPtr& node, ExprList conjuncts) {
  if (conjuncts.empty()) return;
  auto filter = std::make_unique<LogicalFilter>();
  filter->columns = node->columns;
  filter->predicate = MakeAnd(std::move(conjuncts));
  filter->inputs.push_back(std::move(node));
  node = std::move(filter);
}

void PushIntoProject(LogicalPtr& node, ExprList conjuncts) {
  auto& project = As<LogicalProject>(*node);
  std::map<ColumnId, ExprPtr> computed;
  IdSet volatile_columns;
  for (size_t i = 0; i < project.exprs.size(); ++i) {
    computed[project.columns[i]] = project.exprs[i];
    if (VolatilityOf(*project.exprs[i]) == Volatility::kVolatile) {
      volatile_columns.insert(project.columns[i]);
    }
  }
  ExprList below = TakeIf(&conjuncts, [&](const Expr& e) {
    return Avoids(e, volatile_columns) && NodesAfter(e, computed) <= kSubstitutedNodesMax;
  });
  for (ExprPtr& e : below) e = Substitute(e, computed);
  Push(node->inputs[0], std::move(below));
  FilterHere(node, std::move(conjuncts));
}

// Whether `e` is NULL where all of these columns are.
bool IsNullWith(const Expr& e, const IdSet& nulls) {
  const auto arg = [&](const ExprPtr& a) { return IsNullWith(*a, nulls); };
  switch (e.kind) {
    case ExprKind::kColumn:
      return nulls.contains(e.index);
    case ExprKind::kFunction:
    case ExprKind::kRoutine:
      return e.function->strict && e.function->set_kernel == nullptr &&
             std::ranges::any_of(e.args, arg);
    case ExprKind::kCast:
    case ExprKind::kNot:
    case ExprKind::kInList:
      return arg(e.args[0]);
    default:
      return false;
  }
}

// Whether `e` is not true where all of these columns are NULL.
bool RejectsNulls(const Expr& e, const IdSet& nulls) {
  const auto rejects = [&](const ExprPtr& a) { return RejectsNulls(*a, nulls); };
  switch (e.kind) {
    case ExprKind::kAnd:
      return std::ranges::any_of(e.args, rejects);
    case ExprKind::kOr:
      return std::ranges::all_of(e.args, rejects);
    case ExprKind::kIsNull:
      return e.negated && IsNullWith(*e.args[0], nulls);
    case ExprKind::kArrayOp:
      // ALL of no elements is true.
      return !e.flag && e.function->strict && IsNullWith(*e.args[0], nulls);
    default:
      return IsNullWith(e, nulls);
  }
}

// Outer joins whose rows without match some condition above refuses are inner joins.
void Strengthen(LogicalNode& node, const ExprList& above) {
  if (node.kind != LogicalKind::kJoin || above.empty()) return;
  auto& join = As<LogicalJoin>(node);
  const auto rejected = [&](size_t side) {
    const IdSet columns = SetOf(join.inputs[side]->columns);
    return std::ranges::any_of(above, [&](const ExprPtr& e) { return RejectsNulls(*e, columns); });
  };
  // Rows without match from the right have NULLs on the left.
  const bool left_stays = join.type == JoinType::kLeft || join.type == JoinType::kFull;
  const bool right_stays = join.type == JoinType::kRight || join.type == JoinType::kFull;
  const bool keeps_left = left_stays && !rejected(1);
  const bool keeps_right = right_stays && !rejected(0);
  if (left_stays || right_stays) {
    join.type = keeps_left && keeps_right ? JoinType::kFull
                : keeps_left              ? JoinType::kLeft
                : keeps_right             ? JoinType::kRight
                                          : JoinType::kInner;
  }
  const bool inner = join.type == JoinType::kInner;
  if (inner || join.type == JoinType::kLeft) Strengthen(*join.inputs[0], above);
  if (inner || join.type == JoinType::kRight) Strengthen(*join.inputs[1], above);
}

void PushIntoJoin(LogicalPtr& node, ExprList above) {
  Strengthen(*node, above);
  auto& join = As<LogicalJoin>(*node);
  const IdSet left = SetOf(join.inputs[0]->columns);
  const IdSet right = SetOf(join.inputs[1]->columns);
  // A volatile condition is asked for each pair.
  const auto steady = [](const Expr& e) { return VolatilityOf(e) != Volatility::kVolatile; };
  const auto left_only = [&](const Expr& e) { return Avoids(e, right) && steady(e); };
  const auto right_only = [&](const Expr& e) { return Avoids(e, left) && steady(e); };
  ExprList on;
  if (join.condition != nullptr) SplitConjuncts(join.condition, &on);
  // Pushed to one side, these would not keep the other side from running.
  const auto is_precondition = [&](const Expr& e) { return IsPreconditionOf(e, join); };
  ExprList preconditions = TakeIf(&above, is_precondition);
  ExprList to_left;
  ExprList to_right;
  switch (join.type) {
    case JoinType::kInner:
      for (ExprPtr& e : TakeIf(&on, is_precondition)) preconditions.push_back(std::move(e));
      on.insert(on.end(), above.begin(), above.end());
      // Joins do not wait for functions that users made, or that the session runs.
      above = TakeIf(&on, [](const Expr& e) { return CallsRoutines(e) || CallsHost(e); });
      for (LogicalPtr& input : join.inputs) Strengthen(*input, on);
      to_left = TakeIf(&on, left_only);
      to_right = TakeIf(&on, right_only);
      break;
    case JoinType::kLeft:
    case JoinType::kSemi:
    case JoinType::kAnti:
      // A condition on the right side alone decides which of its rows can match at all.
      to_left = TakeIf(&above, left_only);
      to_right = TakeIf(&on, right_only);
      break;
    case JoinType::kRight:
      to_right = TakeIf(&above, right_only);
      to_left = TakeIf(&on, left_only);
      break;
    case JoinType::kFull:
      break;
  }
  join.condition = on.empty() ? nullptr : MakeAnd(std::move(on));
  Push(join.inputs[0], std::move(to_left));
  Push(join.inputs[1], std::move(to_right));
  FilterHere(node, std::move(preconditions));
  FilterHere(node, std::move(above));
}

void PushIntoSetOp(LogicalPtr& node, ExprList conjuncts) {
  // On the right of EXCEPT, a condition must not drop a row that cancels an equal one on the left.
  const bool subtracts = As<LogicalSetOp>(*node).op == SetOpNode::Op::kExcept;
  ExprList above =
      TakeIf(&conjuncts, [&](const Expr& e) { return subtracts && !TreatsEqualValuesAlike(e); });
  for (LogicalPtr& input : node->inputs) {
    ExprList mine;
    for (const ExprPtr& e : conjuncts) {
      mine.push_back(RemapColumns(e, [&](int id) {
        const auto it = std::find(node->columns.begin(), node->columns.end(), id);
        return it == node->columns.end()
                   ? id
                   : input->columns[static_cast<size_t>(it - node->columns.begin())];
      }));
    }
    Push(input, std::move(mine));
  }
  FilterHere(node, std::move(above));
}

// Below the first input goes what does not refer to `made`.
void PushPast(LogicalPtr& node, ExprList conjuncts, const IdSet& made) {
  ExprList below = TakeIf(&conjuncts, [&](const Expr& e) { return Avoids(e, made); });
  Push(node->inputs[0], std::move(below));
  for (size_t i = 1; i < node->inputs.size(); ++i) Push(node->inputs[i], {});
  FilterHere(node, std::move(conjuncts));
}

IdSet Without(const std::vector<ColumnId>& ids, const std::vector<ColumnId>& removed) {
  IdSet out = SetOf(ids);
  for (ColumnId id : removed) out.erase(id);
  return out;
}

// Whether the condition may accept only some of the rows with equal keys, such as 1.0 and 1.00.
bool SplitsGroups(const Expr& condition) {
  const auto has_variants = [](const Expr& e) {
    return e.kind == ExprKind::kColumn && !IsEnum(e.type.id) && !EqualityIsIdentity(e.type);
  };
  return AnyNode(condition, has_variants) && !TreatsEqualValuesAlike(condition);
}

void PushBelowGroups(LogicalPtr& node, ExprList conjuncts, const std::vector<ColumnId>& keys) {
  ExprList above = TakeIf(&conjuncts, SplitsGroups);
  PushPast(node, std::move(conjuncts), Without(node->columns, keys));
  FilterHere(node, std::move(above));
}

void PushIntoScan(LogicalPtr& node, ExprList conjuncts) {
  auto& scan = As<LogicalScan>(*node);
  ExprList telling;
  if (scan.secured) {
    const IdSet own = SetOf(scan.columns);
    const IsValueFn is_value = [&](const Expr& e) { return Avoids(e, own); };
    telling = TakeIf(&conjuncts, [&](const Expr& e) { return !TellsNothing(e, is_value); });
  }
  scan.filters.insert(scan.filters.end(), conjuncts.begin(), conjuncts.end());
  if (!telling.empty()) FilterHere(node, std::move(telling));
}

// Adds the columns below `node` that are stored values of tables, and not computed from them.
void CollectStored(const LogicalNode& node, IdSet* stored) {
  for (const LogicalPtr& input : node.inputs) CollectStored(*input, stored);
  if (node.kind == LogicalKind::kScan) stored->insert(node.columns.begin(), node.columns.end());
  for (size_t i = 0; i < node.columns.size(); ++i) {
    bool passes = false;
    if (node.kind == LogicalKind::kProject) {
      const Expr& value = *As<LogicalProject>(node).exprs[i];
      passes = value.kind == ExprKind::kColumn && stored->contains(value.index);
    } else if (node.kind == LogicalKind::kSetOp) {
      passes = std::ranges::all_of(node.inputs, [&](const LogicalPtr& input) {
        return stored->contains(input->columns[i]);
      });
    }
    if (passes) stored->insert(node.columns[i]);
  }
}

void PushThroughBarrier(LogicalPtr& node, ExprList conjuncts) {
  const IdSet own = SetOf(node->columns);
  IdSet stored;
  CollectStored(*node, &stored);
  // Their expressions would move down with the condition, and may fail on hidden rows.
  const IdSet computed = Without(node->columns, {stored.begin(), stored.end()});
  const IsValueFn is_value = [&](const Expr& e) { return Avoids(e, own); };
  ExprList below = TakeIf(
      &conjuncts, [&](const Expr& e) { return Avoids(e, computed) && TellsNothing(e, is_value); });
  Push(node->inputs[0], std::move(below));
  FilterHere(node, std::move(conjuncts));
}

// Puts the conjuncts as far below `node` as they can go.
void Push(LogicalPtr& node, ExprList conjuncts) {
  // A volatile condition stays where it was written.
  ExprList stay =
      TakeIf(&conjuncts, [](const Expr& e) { return VolatilityOf(e) == Volatility::kVolatile; });
  if (!stay.empty()) {
    Push(node, std::move(conjuncts));
    return FilterHere(node, std::move(stay));
  }
  switch (node->kind) {
    case LogicalKind::kFilter: {
      const ExprPtr predicate = As<LogicalFilter>(*node).predicate;
      ExprList own;
      SplitConjuncts(predicate, &own);
      LogicalPtr input = std::move(node->inputs[0]);
      node = std::move(input);
      own.insert(own.end(), conjuncts.begin(), conjuncts.end());
      return Push(node, std::move(own));
    }
    case LogicalKind::kScan:
      return PushIntoScan(node, std::move(conjuncts));
    case LogicalKind::kProject:
      return PushIntoProject(node, std::move(conjuncts));
    case LogicalKind::kJoin:
      return PushIntoJoin(node, std::move(conjuncts));
    case LogicalKind::kSetOp:
      return PushIntoSetOp(node, std::move(conjuncts));
    case LogicalKind::kSort:
    case LogicalKind::kLock:
      return PushPast(node, std::move(conjuncts), {});
    case LogicalKind::kApply:
    case LogicalKind::kProjectSet: {
      const std::vector<ColumnId> below = node->inputs[0]->columns;
      return PushPast(node, std::move(conjuncts), Without(node->columns, below));
    }
    case LogicalKind::kAggregate: {
      const auto& aggregate = As<LogicalAggregate>(*node);
      const std::vector<ColumnId> groups = aggregate.groups;
      // Without groups there is a row whatever the input; nothing may be filtered below.
      if (groups.empty() || !aggregate.sets.empty()) break;
      return PushBelowGroups(node, std::move(conjuncts), groups);
    }
    case LogicalKind::kWindow: {
      // What leaves whole partitions out changes nothing in the others.
      const std::vector<ColumnId> partition = As<LogicalWindow>(*node).partition;
      return PushBelowGroups(node, std::move(conjuncts), partition);
    }
    case LogicalKind::kDistinct: {
      const std::vector<ColumnId> on = As<LogicalDistinct>(*node).on;
      return PushBelowGroups(node, std::move(conjuncts), on);
    }
    case LogicalKind::kLimit:
      if (As<LogicalLimit>(*node).barrier) return PushThroughBarrier(node, std::move(conjuncts));
      break;
    case LogicalKind::kValues:
    case LogicalKind::kFunctionScan:
    case LogicalKind::kCteScan:
    case LogicalKind::kRecursiveUnion:
    case LogicalKind::kWorkTableScan:
    case LogicalKind::kInsert:
    case LogicalKind::kUpdate:
    case LogicalKind::kDelete:
    case LogicalKind::kMerge:
      break;
  }
  for (LogicalPtr& input : node->inputs) Push(input, {});
  FilterHere(node, std::move(conjuncts));
}

}  // namespace

void PushConditions(LogicalPtr* root, ExprList conjuncts) {
  Push(*root, std::move(conjuncts));
}

void PushDownPredicates(LogicalStatement* statement) {
  ForEachRoot(statement, [](LogicalPtr& root) { Push(root, {}); });
}

}  // namespace steno::sql
