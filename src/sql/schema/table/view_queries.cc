#include "sql/schema/table/view_queries.h"

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "sql/binder/stored/define_view.h"
#include "sql/catalog/stored_query.h"
#include "sql/schema/scoped_view.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Question = std::function<SqlResult<bool>(CatalogView*)>;

// Returns nullopt for a query that can no longer be bound.
Task<SqlResult<std::optional<bool>>> Ask(Question question, SchemaContext* context) {
  ScopedView catalog(context);
  const CatalogView::ActingAs unchecked(catalog.get(), kRootRoleId);
  bool answer = false;
  std::function<SqlStatus()> bind = [&]() -> SqlStatus {
    ASSIGN_OR_RETURN(answer, question(catalog.get()));
    return {};
  };
  const SqlStatus bound = co_await BindNames(std::move(bind), context);
  if (bound.has_value()) co_return std::optional(answer);
  // A failed read of the catalog fails the statement.
  if (catalog.get()->has_needs()) co_return bound.error();
  co_return std::optional<bool>();
}

const StoredQuery& QueryOfView(const Relation& view) {
  return AsView(view) != nullptr ? AsView(view)->query : AsTable(view)->query;
}

Task<SqlResult<bool>> AskOr(Question question, bool if_invalid, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const std::optional<bool> answer, co_await Ask(std::move(question), context));
  co_return answer.value_or(if_invalid);
}

}  // namespace

Task<SqlResult<bool>> GroupsByKey(Relation view, DescriptorId table, SchemaContext* context) {
  Question question = [view, table](CatalogView* catalog) -> SqlResult<bool> {
    ASSIGN_OR_RETURN(const auto tables, TablesGroupedByKey(QueryOfView(view), catalog));
    return tables.contains(table);
  };
  return AskOr(std::move(question), /*if_invalid=*/false, context);
}

}  // namespace steno::sql
