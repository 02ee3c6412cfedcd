#include "sql/catalog/rows/key_versions.h"

#include <algorithm>

#include "sql/types/errors.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

// Null: there is none.
const ColumnDescriptor* OldKeyOf(const TableDescriptor& table, const IndexDescriptor& index) {
  for (const ColumnDescriptor& column : table.columns) {
    if (column.collation_version.empty()) continue;
    const bool is_key = std::ranges::any_of(
        index.columns, [&](const IndexColumn& part) { return part.column_id == column.id; });
    if (!is_key) continue;
    if (column.collation_version != CollationVersion(CollationOf(column.type.id))) return &column;
  }
  return nullptr;
}

}  // namespace

bool HasCurrentKeys(const TableDescriptor& table, const IndexDescriptor& index) {
  return OldKeyOf(table, index) == nullptr;
}

SqlStatus CheckCurrentKeys(const TableDescriptor& table, bool writes) {
  for (const IndexDescriptor& index : table.indexes) {
    if (!writes && !index.primary) continue;
    const ColumnDescriptor* const old = OldKeyOf(table, index);
    if (old == nullptr) continue;
    return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                        "index \"" + index.name + "\" is sorted by version " +
                            old->collation_version + " of its collation's rules")
        .WithDetail("This node has version " + CollationVersion(CollationOf(old->type.id)) + ".")
        .WithHint("Once all nodes have the same version of ICU, ALTER TABLE \"" + table.name +
                  "\" ALTER COLUMN \"" + old->name +
                  "\" TYPE with its type and collation sorts the table anew.");
  }
  return {};
}

}  // namespace steno::sql
