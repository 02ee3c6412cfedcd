#include "sql/schema/table/view_queries.h"

#include <functional>
#include <utility>

#include "sql/binder/stored/define_view.h"

namespace steno::sql {
namespace {

using Question = std::function<SqlResult<bool>(const StoredQuery&, CatalogView*)>;

// Returns `if_invalid` for a query that can no longer be bound.
Task<SqlResult<bool>> Ask(Relation view, Question question, bool if_invalid,
                          SchemaContext* context) {
  CatalogView catalog(context->scope);
  const CatalogView::ActingAs unchecked(&catalog, kRootRoleId);
  catalog.ReadAnew();
  bool answer = false;
  const StoredQuery& query = AsView(view) != nullptr ? AsView(view)->query : AsTable(view)->query;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(answer, question(query, &catalog));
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

}  // namespace

Task<SqlResult<bool>> GroupsByKey(Relation view, DescriptorId table, SchemaContext* context) {
  Question question = [table](const StoredQuery& query, CatalogView* catalog) -> SqlResult<bool> {
    ASSIGN_OR_RETURN(const auto tables, TablesGroupedByKey(query, catalog));
    return tables.contains(table);
  };
  return Ask(std::move(view), std::move(question), /*if_invalid=*/false, context);
}

Task<SqlResult<bool>> ReadsColumn(Relation view, DescriptorId table, uint32_t column,
                                  SchemaContext* context) {
  Question question = [table, column](const StoredQuery& query, CatalogView* catalog) {
    return QueryReadsColumn(query, table, column, catalog);
  };
  return Ask(std::move(view), std::move(question), /*if_invalid=*/true, context);
}

}  // namespace steno::sql
