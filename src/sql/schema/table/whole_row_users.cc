#include "sql/schema/table/whole_row_users.h"

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/standalone.h"
#include "sql/binder/upgrade/parse_stored.h"
#include "sql/catalog/stored_query.h"
#include "sql/parser/parser.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/alter_table.h"
#include "sql/stored/row_lists.h"

namespace steno::sql {
namespace {

struct WholeRowChanges {
  std::vector<ConstraintDescriptor*> checks;
  bool has_index = false;
};

WholeRowChanges ChangeWholeRows(const ColumnDescriptor& column, bool adds, TableDescriptor* table) {
  const auto change_list = [&](RowList* list) {
    std::string text = QuoteIdentifier(column.name);
    if (list->row != RowList::Row::kOfTable) {
      text = std::string(list->name()) + "." +
             ToMarker({Reference::Kind::kColumn, table->id, column.id});
    }
    std::erase(list->columns, text);
    if (adds) list->columns.push_back(std::move(text));
  };
  const auto change = [&](StoredSql* sql) {
    if (!sql->Find(Reference::Kind::kWholeRow).has_value()) return false;
    *sql = WithRowListsChanged(*sql, change_list);
    return true;
  };
  WholeRowChanges changes;
  for (TriggerDescriptor& trigger : table->triggers) change(&trigger.condition);
  for (ConstraintDescriptor& check : table->constraints) {
    if (change(&check.check_expr)) changes.checks.push_back(&check);
  }
  for (ColumnDescriptor& computed : table->columns) {
    if (computed.only_in_indexes() && change(&computed.default_expr)) changes.has_index = true;
  }
  return changes;
}

}  // namespace

Task<SqlStatus> AddToWholeRows(TableDescriptor* table, SchemaContext* context) {
  const WholeRowChanges changes = ChangeWholeRows(table->columns.back(), /*adds=*/true, table);
  if (changes.checks.empty() && !changes.has_index) co_return SqlStatus();
  CO_RETURN_IF_ERROR(CheckNoMarker(table->columns.back().name));
  for (ConstraintDescriptor* const check : changes.checks)
    check->column_ids.push_back(table->columns.back().id);
  if (!changes.has_index) co_return SqlStatus();
  co_return co_await RebuildForWholeRows(table, context);
}

Task<SqlResult<bool>> RemoveFromWholeRows(uint32_t column_id, TableDescriptor* table,
                                          SchemaContext* context) {
  const ColumnDescriptor column = table->columns[static_cast<size_t>(table->OrdinalOf(column_id))];
  const WholeRowChanges changes = ChangeWholeRows(column, /*adds=*/false, table);
  // A check that also names the column is dropped with it.
  std::function<SqlStatus()> list_columns = [&]() -> SqlStatus {
    const CatalogView::ActingAs unchecked(context->view, kRootRoleId);
    for (ConstraintDescriptor* const check : changes.checks) {
      ASSIGN_OR_RETURN(const ast::ExprPtr parsed, ParseStoredExpression(check->check_expr));
      StoredSql text;
      RETURN_IF_ERROR(BindCheck(*parsed, *table, FormatSettings::Default(), &text,
                                &check->column_ids, context->view));
    }
    return {};
  };
  if (!changes.checks.empty())
    CO_RETURN_IF_ERROR(co_await BindNames(std::move(list_columns), context));
  co_return changes.has_index;
}

Task<SqlStatus> RebuildForWholeRows(TableDescriptor* table, SchemaContext* context) {
  if (TableWork* const work = WorkOfOpenTable(table->id, *context)) {
    work->changes_whole_rows = true;
    co_return SqlStatus();
  }
  // A function that takes the table's row is compiled for the columns in the catalog.
  PutTable(*table, context);
  CO_ASSIGN_OR_RETURN(const TableDescriptor before, co_await LockTable(table->id, context));
  *table = before;
  std::function<SqlStatus(Row*)> same = [](Row*) { return SqlStatus(); };
  co_return co_await RewriteTable(&before, table, std::move(same), context);
}

}  // namespace steno::sql
