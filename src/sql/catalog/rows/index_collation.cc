#include "sql/catalog/rows/index_collation.h"

#include <algorithm>
#include <string>

#include "sql/catalog/virtual/virtual_fill.h"

namespace steno::sql {
namespace {

// Whether the table, or a partition at any depth, is partitioned by the column.
bool IsPartitionedByColumn(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                           const std::string& name) {
  const ColumnDescriptor* const column = table.FindColumn(name);
  if (column != nullptr && std::ranges::count(table.partitioning.column_ids, column->id) > 0)
    return true;
  return std::ranges::any_of(table.partitioning.partitions, [&](const Partition& partition) {
    const TableDescriptor* const below = FindTableById(snapshot, partition.id);
    return below != nullptr && IsPartitionedByColumn(snapshot, *below, name);
  });
}

}  // namespace

const NamedCollation* ShownCollation(const CatalogSnapshot& snapshot, const TableDescriptor& table,
                                     const IndexDescriptor& index, size_t place) {
  const TableDescriptor* const parent =
      index.inherited_from == 0 ? nullptr : FindTableById(snapshot, table.partition_of);
  if (parent != nullptr) {
    const auto above =
        std::ranges::find(parent->indexes, index.inherited_from, &IndexDescriptor::oid);
    if (above != parent->indexes.end()) return ShownCollation(snapshot, *parent, *above, place);
  }
  const IndexColumn& part = index.columns[place];
  const ColumnDescriptor& column =
      table.columns[static_cast<size_t>(table.OrdinalOf(part.column_id))];
  const NamedCollation* const named = EquivalentCollation(part.collation, column);
  const bool follows_key = named != nullptr && IsShownUnique(table, index) &&
                           IsPartitionedByColumn(snapshot, table, column.name);
  return follows_key ? nullptr : named;
}

}  // namespace steno::sql
