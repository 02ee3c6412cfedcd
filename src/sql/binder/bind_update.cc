#include <utility>

#include "sql/binder/change/foreign_keys.h"
#include "sql/binder/change_binder.h"
#include "sql/binder/check_access.h"
#include "sql/binder/coerce.h"

namespace steno::sql {

SqlResult<BoundChange> BindUpdate(BindContext* context, QueryBinder* queries,
                                  const ast::UpdateStatement& statement) {
  ASSIGN_OR_RETURN(ChangeTarget target, BindTarget(context, queries, statement.table,
                                                   statement.alias, "update", statement.only));
  const TableInstance& instance = target.instance;
  auto node = std::make_unique<LogicalUpdate>();
  node->table = instance.table;
  node->alias = instance.alias;
  node->old_columns = instance.columns;
  ASSIGN_OR_RETURN(BoundFrom from,
                   queries->BindFromList(statement.from, std::move(target.from), nullptr));
  RETURN_IF_ERROR(BindWhere(context, queries, statement.where, &from));
  Pending pending;
  ExprBinder binder(context, &from.scope, queries, &pending, {.construct = "UPDATE"});
  ASSIGN_OR_RETURN(node->assignments, BindAssignments(context, &binder, statement.set, target));
  std::vector<ExprPtr*> values;
  values.reserve(node->assignments.size());
  for (LogicalAssignment& a : node->assignments) values.push_back(&a.value);
  RETURN_IF_ERROR(queries->AttachWithConditions(&pending, &from.plan, values));
  ASSIGN_OR_RETURN(node->rules, RulesOf(target, context->view));
  TableChange change;
  for (const LogicalAssignment& a : node->assignments) change.assigned.insert(a.ordinal);
  ASSIGN_OR_RETURN(node->foreign_keys, ForeignKeysOf(context->view, node->table, change));

  node->row_columns = AddRowColumns(context, *node->table, node->alias);
  Scope scope;
  target.AddToScope(context, node->row_columns, &scope);
  for (const ScopeTable& table : from.scope.tables()) {
    if (table.alias != node->alias) scope.AddTable(table);
  }
  for (const ScopeColumn& c : from.scope.columns()) {
    if (c.table != node->alias) scope.Add(c);
  }
  RETURN_IF_ERROR(target.AddRowVersions(context, statement.returning, statement.returning_names,
                                        {node->old_columns, node->row_columns}, &scope));
  BoundChange out;
  RETURN_IF_ERROR(BindReturning(context, queries, statement.returning, scope, &node->returning,
                                node.get(), &out));
  target.ResolveComputed(&node->returning);
  const bool reads = target.IsRead(*context);
  if (!reads) RETURN_IF_ERROR(target.DropReadPolicies(context, 'w', from.plan.get()));
  RETURN_IF_ERROR(
      AddPolicyChecks(context, target.user, 'w', reads, *node->table, &node->rules.checks));
  out.has_returning = !statement.returning.empty();
  node->inputs.push_back(std::move(from.plan));
  out.root = std::move(node);
  return out;
}

}  // namespace steno::sql
