#include <utility>

#include "sql/binder/change/foreign_keys.h"
#include "sql/binder/change_binder.h"

namespace steno::sql {

SqlResult<BoundChange> BindDelete(BindContext* context, QueryBinder* queries,
                                  const ast::DeleteStatement& statement) {
  ASSIGN_OR_RETURN(ChangeTarget target, BindTarget(context, queries, statement.table,
                                                   statement.alias, "delete from", statement.only));
  const TableInstance& instance = target.instance;
  auto node = std::make_unique<LogicalDelete>();
  node->table = instance.table;
  node->alias = instance.alias;
  node->old_columns = instance.columns;
  ASSIGN_OR_RETURN(BoundFrom from,
                   queries->BindFromList(statement.from, std::move(target.from), nullptr));
  RETURN_IF_ERROR(BindWhere(context, queries, statement.where, &from));
  ASSIGN_OR_RETURN(node->rules, IndexRulesOf(*node->table, context->view));
  ASSIGN_OR_RETURN(node->foreign_keys,
                   ForeignKeysOf(context->view, node->table, {.deletes = true}));
  RETURN_IF_ERROR(target.AddRowVersions(context, statement.returning, statement.returning_names,
                                        {node->old_columns, {}}, &from.scope));
  BoundChange out;
  RETURN_IF_ERROR(BindReturning(context, queries, statement.returning, from.scope, &node->returning,
                                node.get(), &out));
  target.ResolveComputed(&node->returning);
  if (!target.IsRead(*context)) {
    RETURN_IF_ERROR(target.DropReadPolicies(context, 'd', from.plan.get()));
  }
  out.has_returning = !statement.returning.empty();
  node->inputs.push_back(std::move(from.plan));
  out.root = std::move(node);
  return out;
}

}  // namespace steno::sql
