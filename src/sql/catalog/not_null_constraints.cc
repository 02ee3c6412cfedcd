#include "sql/catalog/not_null_constraints.h"

#include "sql/parser/parser.h"
#include "sql/types/limits.h"

namespace steno::sql {

DescriptorId NotNullOid(DescriptorId table, uint32_t column_id) {
  return 0xc000'0000U | ((table * static_cast<uint32_t>(kColumnsMax) + column_id) & 0x3fff'ffffU);
}

std::optional<std::string> NotNullDefinition(const CatalogSnapshot& snapshot, DescriptorId oid) {
  for (const TablePtr& table : snapshot.tables) {
    const uint32_t column_id = oid - NotNullOid(table->id, 0);
    const int ordinal = column_id < table->next_column_id ? table->OrdinalOf(column_id) : -1;
    if (ordinal < 0) continue;
    const ColumnDescriptor& column = table->columns[static_cast<size_t>(ordinal)];
    if (column.not_null) return "NOT NULL " + QuoteIdentifier(column.name);
  }
  return std::nullopt;
}

}  // namespace steno::sql
