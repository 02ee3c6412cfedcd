#include "sql/schema/table/view_queries.h"

#include <functional>
#include <utility>

#include "sql/binder/routine/check_routine.h"
#include "sql/binder/stored/define_view.h"
#include "sql/catalog/stored_query.h"
#include "sql/schema/table/column_aliases.h"

namespace steno::sql {
namespace {

using Question = std::function<SqlResult<bool>(CatalogView*)>;

// Returns `if_invalid` for a query that can no longer be bound.
Task<SqlResult<bool>> Ask(Question question, bool if_invalid, SchemaContext* context) {
  CatalogView catalog(context->scope);
  const CatalogView::ActingAs unchecked(&catalog, kRootRoleId);
  catalog.ReadAnew();
  bool answer = false;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(answer, question(&catalog));
    return {};
  };
  CatalogView* const outer = std::exchange(context->view, &catalog);
  const SqlStatus bound = co_await BindNames(std::move(bind), context);
  context->view = outer;
  if (bound.has_value()) co_return answer;
  // A failed read of the catalog fails the statement.
  if (catalog.has_needs()) co_return bound.error();
  co_return if_invalid;
}

const StoredQuery& QueryOfView(const Relation& view) {
  return AsView(view) != nullptr ? AsView(view)->query : AsTable(view)->query;
}

Task<SqlResult<bool>> ConditionAliasesColumn(const StoredSql* condition, DescriptorId table,
                                             uint32_t column, SchemaContext* context) {
  if (!condition->is_query() || !MayHaveColumnAliases(*condition)) co_return false;
  Question question = [=](CatalogView* catalog) {
    return QueryAliasesColumn(WithUses(*condition), table, column, catalog);
  };
  co_return co_await Ask(std::move(question), /*if_invalid=*/false, context);
}

}  // namespace

Task<SqlResult<bool>> GroupsByKey(Relation view, DescriptorId table, SchemaContext* context) {
  Question question = [view, table](CatalogView* catalog) -> SqlResult<bool> {
    ASSIGN_OR_RETURN(const auto tables, TablesGroupedByKey(QueryOfView(view), catalog));
    return tables.contains(table);
  };
  return Ask(std::move(question), /*if_invalid=*/false, context);
}

Task<SqlResult<bool>> ReadsColumn(Relation view, DescriptorId table, uint32_t column,
                                  SchemaContext* context) {
  Question question = [view, table, column](CatalogView* catalog) {
    return QueryReadsColumn(QueryOfView(view), table, column, catalog);
  };
  return Ask(std::move(question), /*if_invalid=*/true, context);
}

Task<SqlResult<std::vector<DependencyEntry>>> PartsThatAliasColumn(Relation user,
                                                                   DescriptorId table,
                                                                   uint32_t column,
                                                                   SchemaContext* context) {
  std::vector<DependencyEntry> parts;
  if (const RoutinePtr all = AsRoutine(user)) {
    for (const Routine& routine : all->routines) {
      if (!routine.has_standard_body() || !MayHaveColumnAliases(routine.body)) continue;
      Question question = [&](CatalogView* catalog) {
        return BodyAliasesColumn(routine, RoutineName(*all), table, column, catalog);
      };
      CO_ASSIGN_OR_RETURN(const bool aliases,
                          co_await Ask(std::move(question), /*if_invalid=*/false, context));
      if (aliases)
        parts.push_back({table, column, DependencyKind::kSignature, all->id, routine.oid});
    }
  }
  if (AsTable(user) == nullptr) co_return parts;
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, IdOf(user)));
  for (const Policy& policy : access.policies) {
    CO_ASSIGN_OR_RETURN(const bool in_using,
                        co_await ConditionAliasesColumn(&policy.visible, table, column, context));
    CO_ASSIGN_OR_RETURN(const bool in_check,
                        co_await ConditionAliasesColumn(&policy.allowed, table, column, context));
    if (in_using || in_check)
      parts.push_back({table, column, DependencyKind::kPolicy, IdOf(user), policy.oid});
  }
  co_return parts;
}

}  // namespace steno::sql
