#include "sql/binder/change/arbiter_table.h"

#include <algorithm>
#include <vector>

namespace steno::sql {

TableDescriptor ArbiterTableOf(const ChangeTarget& target, const ast::InsertStatement& statement) {
  TableDescriptor table = *target.instance.table;
  table.name = target.instance.alias;
  if (target.view.has_value()) {
    for (ColumnDescriptor& column : table.columns) column.hidden = true;
    for (const ViewTarget::Column& shown : target.view->columns) {
      if (shown.ordinal < 0) continue;
      table.columns[static_cast<size_t>(shown.ordinal)].name = shown.name;
      table.columns[static_cast<size_t>(shown.ordinal)].hidden = false;
    }
  }
  if (statement.resolved == nullptr) return table;
  for (ColumnDescriptor& column : table.columns) {
    const std::vector<ScopeColumn>& named = target.named->columns();
    const auto stored = std::ranges::find(named, column.name, &ScopeColumn::field_name);
    column.hidden = column.hidden || stored == named.end() || stored->is_new;
    if (!column.hidden) column.name = stored->name;
  }
  return table;
}

}  // namespace steno::sql
