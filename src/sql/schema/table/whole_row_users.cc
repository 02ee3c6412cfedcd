#include "sql/schema/table/whole_row_users.h"

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "sql/catalog/stored_query.h"
#include "sql/catalog/trees/own_columns.h"
#include "sql/schema/alter/row_work.h"
#include "sql/schema/alter_table.h"
#include "sql/schema/table/column_users.h"

namespace steno::sql {
namespace {

struct WholeRowChanges {
  std::vector<ConstraintDescriptor*> checks;
  bool has_index = false;
};

// A stored tree's whole row has the columns that the table has. Text lists them.
SqlResult<WholeRowChanges> FindWholeRows(TableDescriptor* table, const SchemaContext& context) {
  bool has_text = false;
  const auto has_row = [&has_text](const StoredSql& sql) {
    if (!sql.Find(Reference::Kind::kWholeRow).has_value()) return false;
    has_text = has_text || !sql.is_tree();
    return true;
  };
  WholeRowChanges changes;
  for (const TriggerDescriptor& trigger : table->triggers) has_row(trigger.condition);
  for (ConstraintDescriptor& check : table->constraints) {
    if (has_row(check.check_expr)) changes.checks.push_back(&check);
  }
  for (const ColumnDescriptor& computed : table->columns) {
    if (computed.only_in_indexes() && has_row(computed.default_expr)) changes.has_index = true;
  }
  if (has_text) return OldTextIsInTheWay(std::make_shared<const TableDescriptor>(*table), context);
  return changes;
}

}  // namespace

Task<SqlStatus> AddToWholeRows(TableDescriptor* table, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const WholeRowChanges changes, FindWholeRows(table, *context));
  for (ConstraintDescriptor* const check : changes.checks)
    check->column_ids.push_back(table->columns.back().id);
  if (!changes.has_index) co_return SqlStatus();
  co_return co_await RebuildForWholeRows(table, context);
}

Task<SqlResult<bool>> RemoveFromWholeRows(uint32_t column_id, TableDescriptor* table,
                                          SchemaContext* context) {
  const std::string name = table->columns[static_cast<size_t>(table->OrdinalOf(column_id))].name;
  CO_ASSIGN_OR_RETURN(const WholeRowChanges changes, FindWholeRows(table, *context));
  // A check that also names the column is dropped with it.
  for (ConstraintDescriptor* const check : changes.checks) {
    if (!NamesOwnColumn(check->check_expr, name)) std::erase(check->column_ids, column_id);
  }
  RenameOwnColumn(name, "", table);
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
