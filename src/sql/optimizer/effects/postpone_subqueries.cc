// PostponeSubqueries: correlated subqueries of a select list that call volatile user-defined
// functions run after ORDER BY and LIMIT, and so only for the rows of the result.
//
//   Limit, Sort, Project, Apply.., input   becomes   Project, Apply.., Limit, Sort, keys, input
#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "sql/expr/routine_calls.h"
#include "sql/optimizer/effects/effects.h"
#include "sql/optimizer/rules.h"

namespace steno::sql {
namespace {

bool IsSortKey(ColumnId column, const LogicalSort& sort) {
  return std::ranges::count(sort.keys, column, &LogicalSortKey::column) > 0;
}

// Returns the subqueries directly below the projection that no key needs, from the lowest up.
std::vector<LogicalNode*> SubqueriesBesideKeys(const LogicalProject& project,
                                               const LogicalSort& sort) {
  std::set<ColumnId> needed;
  for (size_t i = 0; i < project.exprs.size(); ++i) {
    if (IsSortKey(project.columns[i], sort)) CollectColumns(*project.exprs[i], &needed);
  }
  std::vector<LogicalNode*> found;
  for (LogicalNode* node = project.inputs[0].get(); node->kind == LogicalKind::kApply;
       node = node->inputs[0].get()) {
    const ApplyNode::Mode mode = As<LogicalApply>(*node).mode;
    const bool joins = mode == ApplyNode::Mode::kInner || mode == ApplyNode::Mode::kLeft;
    if (joins || needed.contains(node->columns.back())) break;
    found.push_back(node);
  }
  std::ranges::reverse(found);
  return found;
}

// Returns `input` with the keys as further columns, which `project` then only passes on.
LogicalPtr WithSortKeys(LogicalPtr input, const LogicalSort& sort, const ColumnTable& columns,
                        LogicalProject* project) {
  auto keys = std::make_unique<LogicalProject>();
  keys->columns = input->columns;
  for (const ColumnId id : keys->columns) keys->exprs.push_back(columns.Ref(id));
  for (size_t i = 0; i < project->exprs.size(); ++i) {
    const ColumnId id = project->columns[i];
    if (!IsSortKey(id, sort) || std::ranges::count(keys->columns, id) > 0) continue;
    keys->columns.push_back(id);
    keys->exprs.push_back(std::exchange(project->exprs[i], columns.Ref(id)));
  }
  keys->inputs.push_back(std::move(input));
  return keys;
}

void PostponeIn(LogicalPtr& node, const ColumnTable& columns) {
  for (LogicalPtr& input : node->inputs) PostponeIn(input, columns);
  if (node->kind != LogicalKind::kLimit || As<LogicalLimit>(*node).limit == nullptr ||
      node->inputs[0]->kind != LogicalKind::kSort)
    return;
  // As in PostgreSQL, the rows that OFFSET skips have their effects.
  if (As<LogicalLimit>(*node).offset != nullptr) return;
  auto& sort = As<LogicalSort>(*node->inputs[0]);
  if (sort.inputs[0]->kind != LogicalKind::kProject) return;
  auto& project = As<LogicalProject>(*sort.inputs[0]);
  const std::vector<LogicalNode*> subqueries = SubqueriesBesideKeys(project, sort);
  const auto has_effects = [](const LogicalNode* apply) {
    return AnyExprNode(*apply->inputs[1], IsVolatileRoutineCall);
  };
  if (std::ranges::none_of(subqueries, has_effects)) return;
  LogicalPtr& lowest = subqueries[0]->inputs[0];
  LogicalPtr top =
      std::exchange(sort.inputs[0], WithSortKeys(std::move(lowest), sort, columns, &project));
  node->columns = sort.columns = sort.inputs[0]->columns;
  lowest = std::exchange(node, std::move(top));
  for (LogicalNode* const apply : subqueries) {
    const ColumnId result = apply->columns.back();
    apply->columns = apply->inputs[0]->columns;
    apply->columns.push_back(result);
  }
}

}  // namespace

void PostponeSubqueries(LogicalStatement* statement) {
  ForEachRoot(statement, [&](LogicalPtr& root) { PostponeIn(root, statement->columns); });
}

}  // namespace steno::sql
