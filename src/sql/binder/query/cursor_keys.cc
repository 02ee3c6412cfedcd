#include "sql/binder/query/cursor_keys.h"

#include <algorithm>

#include "sql/binder/query/select_parts.h"
#include "sql/catalog/table_codec.h"

namespace steno::sql {

void AddRowKeys(const BindContext& context, const BoundFrom& from,
                const std::vector<LogicalLock::Target>& locks, ExprList* items,
                std::vector<std::string>* names) {
  for (const TableInstance& instance : from.tables) {
    const TableDescriptor& table = *instance.table;
    if (table.is_virtual) continue;
    std::vector<ColumnId> key;
    for (const int ordinal : RowKeyOrdinals(table))
      key.push_back(instance.columns[static_cast<size_t>(ordinal)]);
    const bool is_locked = std::ranges::any_of(
        locks, [&](const LogicalLock::Target& lock) { return lock.key[0] == key[0]; });
    const bool is_alone = std::ranges::count_if(from.tables, [&](const TableInstance& other) {
                            return other.table->id == table.id;
                          }) == 1;
    const bool is_given = std::ranges::count(from.plan->columns, key[0]) > 0;
    if (!is_given || (!is_locked && !is_alone) ||
        !CheckColumnCount(items->size() + key.size()).has_value())
      continue;
    for (const ColumnId id : key) items->push_back(context.columns.Ref(id));
    names->resize(items->size());
  }
}

const char* CombiningClause(const ast::Select& select, const Pending& pending) {
  const bool grouped = !select.group_by.empty() || select.having != nullptr;
  return select.distinct != ast::Select::Distinct::kNone ? "DISTINCT clause"
         : grouped                                       ? "GROUP BY clause"
         : !pending.aggregates.empty()                   ? "aggregate functions"
         : !pending.windows.empty()                      ? "window functions"
         : !pending.sets.empty() ? "set-returning functions in the target list"
                                 : nullptr;
}

}  // namespace steno::sql
