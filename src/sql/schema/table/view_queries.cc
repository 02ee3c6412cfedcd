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

Task<SqlResult<bool>> ShiftsAliasIn(StoredQuery query, const DroppedField* field,
                                    SchemaContext* context) {
  if (!query.text.is_query() || !MayHaveColumnAliases(query.text)) co_return false;
  Question question = [&](CatalogView* catalog) {
    return ShiftsAliasOfQuery(query, *field, catalog);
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

Task<SqlResult<std::vector<DependencyEntry>>> PartsWithShiftedAliases(Relation user,
                                                                      const DroppedField* field,
                                                                      SchemaContext* context) {
  std::vector<DependencyEntry> parts;
  const auto add = [&](DependencyKind kind, uint32_t part) {
    parts.push_back({.kind = kind, .dependent = IdOf(user), .dependent_part = part});
  };
  if (const RoutinePtr all = AsRoutine(user)) {
    for (const Routine& routine : all->routines) {
      if (!routine.has_standard_body() || !MayHaveColumnAliases(routine.body)) continue;
      Question question = [&](CatalogView* catalog) {
        return ShiftsAliasOfBody(routine, RoutineName(*all), *field, catalog);
      };
      CO_ASSIGN_OR_RETURN(const bool in_body,
                          co_await Ask(std::move(question), /*if_invalid=*/false, context));
      if (in_body) add(DependencyKind::kSignature, routine.oid);
    }
  }
  if (AsTable(user) == nullptr && AsView(user) == nullptr) co_return parts;
  CO_ASSIGN_OR_RETURN(const bool in_view,
                      co_await ShiftsAliasIn(QueryOfView(user), field, context));
  if (in_view) add(DependencyKind::kView, 0);
  if (AsTable(user) == nullptr) co_return parts;
  CO_ASSIGN_OR_RETURN(const RelationAccess access,
                      co_await ReadRelationAccess(context->txn, IdOf(user)));
  for (const Policy& policy : access.policies) {
    CO_ASSIGN_OR_RETURN(const bool in_using,
                        co_await ShiftsAliasIn(WithUses(policy.visible), field, context));
    CO_ASSIGN_OR_RETURN(const bool in_check,
                        co_await ShiftsAliasIn(WithUses(policy.allowed), field, context));
    if (in_using || in_check) add(DependencyKind::kPolicy, policy.oid);
  }
  co_return parts;
}

}  // namespace steno::sql
