#include "sql/binder/project_sets.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "sql/binder/stored/row_query.h"
#include "sql/expr/function.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {

SqlStatus CheckSetAsValue(const Expr& call) {
  const FunctionDef& function = *call.function;
  if (function.takes_row_type) {
    return errors::FeatureNotSupported("could not determine row type for result of " +
                                       std::string(function.name));
  }
  // These return one row in PostgreSQL. As sets, they would drop input rows with a NULL argument.
  if (function.name == "pg_identify_object" || function.name == "pg_input_error_info") {
    return errors::FeatureNotSupported(
               "function returning record called in context that cannot accept type record")
        .At(call.position);
  }
  return {};
}

void ProjectSets(const std::vector<PendingSet>& sets, LogicalPtr* plan) {
  std::map<ColumnId, size_t> depth_of;
  std::vector<std::unique_ptr<LogicalProjectSet>> nodes;
  for (const PendingSet& set : sets) {
    size_t depth = 0;
    std::set<ColumnId> used;
    CollectColumns(*set.call, &used);
    for (ColumnId column : used) {
      const auto inner = depth_of.find(column);
      if (inner != depth_of.end()) depth = std::max(depth, inner->second + 1);
    }
    depth_of[set.column] = depth;
    if (nodes.size() == depth) nodes.push_back(std::make_unique<LogicalProjectSet>());
    nodes[depth]->columns.push_back(set.column);
    nodes[depth]->calls.push_back(set.call);
  }
  for (std::unique_ptr<LogicalProjectSet>& node : nodes) {
    const std::vector<ColumnId>& below = (*plan)->columns;
    node->columns.insert(node->columns.begin(), below.begin(), below.end());
    node->inputs.push_back(std::move(*plan));
    *plan = std::move(node);
  }
}

SqlResult<std::vector<PendingSet>> TakeGroupedSets(const ExprList& keys, Pending* pending) {
  std::set<ColumnId> used;
  for (const ExprPtr& key : keys) CollectColumns(*key, &used);
  std::vector<PendingSet> grouped;
  for (size_t i = pending->sets.size(); i > 0; --i) {
    const auto set = pending->sets.begin() + static_cast<std::ptrdiff_t>(i - 1);
    if (!used.contains(set->column)) continue;
    CollectColumns(*set->call, &used);  // sets of sets, which come first
    grouped.insert(grouped.begin(), std::move(*set));
    pending->sets.erase(set);
  }
  if (grouped.empty()) return grouped;
  for (const PendingAggregate& aggregate : pending->aggregates) {
    if (!used.contains(aggregate.column)) continue;
    return errors::Make(sqlstate::kGroupingError, "aggregate functions are not allowed in GROUP BY")
        .At(aggregate.position);
  }
  return grouped;
}

void ReuseGroupedSets(const std::vector<PendingSet>& grouped, const ExprList& keys,
                      const std::vector<ExprPtr*>& readers, std::vector<PendingSet>* sets) {
  std::map<ColumnId, ColumnId> twins;
  const auto over_grouped = [&twins](const ExprPtr& e) {
    return RemapColumns(e,
                        [&twins](ColumnId id) { return twins.contains(id) ? twins.at(id) : id; });
  };
  for (const PendingSet& set : *sets) {
    const ExprPtr call = over_grouped(set.call);
    for (const PendingSet& other : grouped) {
      if (Equal(*call, *other.call)) twins.emplace(set.column, other.column);
    }
  }
  if (twins.empty()) return;
  std::set<ColumnId> used;
  const auto reuse = [&](ExprPtr* e) {
    if (*e == nullptr) return;
    *e = Rewrite(*e, [&](const ExprPtr& part) {
      AbortIfCancelled();
      const ExprPtr twin = over_grouped(part);
      const auto is_twin = [&twin](const ExprPtr& key) { return Equal(*key, *twin); };
      return std::ranges::any_of(keys, is_twin) ? twin : nullptr;
    });
    CollectColumns(**e, &used);
  };
  const auto is_unused = [&](const PendingSet& set) {
    return twins.contains(set.column) && !used.contains(set.column);
  };
  std::ranges::for_each(readers, reuse);
  // Arguments come before their calls.
  for (size_t i = sets->size(); i-- > 0;) {
    if (!is_unused((*sets)[i])) reuse(&(*sets)[i].call);
  }
  std::erase_if(*sets, is_unused);
}

bool UsesSets(const Expr& e, const std::vector<PendingSet>& sets, const Pending& pending) {
  if (sets.empty()) return false;
  const std::set<ColumnId> used = ColumnsUsedBy(e, pending);
  const auto is_used = [&](const PendingSet& set) { return used.contains(set.column); };
  return std::ranges::any_of(sets, is_used);
}

bool CanPostponeSets(const ExprList& keys, const ExprList& items, const Pending& pending) {
  const auto uses_sets = [&](const ExprPtr& e) { return UsesSets(*e, pending.sets, pending); };
  const auto is_subquery = [&](const Expr& e) {
    return e.kind == ExprKind::kColumn && pending.subqueries.contains(e.index);
  };
  // Subqueries run before the sort.
  const auto feeds = [&](const ExprPtr& e) { return uses_sets(e) && AnyNode(*e, is_subquery); };
  return std::ranges::none_of(keys, uses_sets) && std::ranges::none_of(items, feeds);
}

}  // namespace steno::sql
