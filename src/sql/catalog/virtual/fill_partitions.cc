// pg_partitioned_table and pg_inherits.
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/catalog/virtual/virtual_fill.h"

namespace steno::sql {
namespace {

void EmitPartitionedTable(const VirtualContext& context, const TableDescriptor& table,
                          RowMaker& row) {
  const Partitioning& by = table.partitioning;
  std::vector<int64_t> numbers;
  std::vector<int64_t> classes;
  std::vector<int64_t> collations;
  std::vector<const StoredSql*> expressions;
  for (const uint32_t id : by.column_ids) {
    const ColumnDescriptor& column = table.columns[static_cast<size_t>(table.OrdinalOf(id))];
    numbers.push_back(column.hidden ? 0 : id);
    classes.push_back(
        OperatorClassFor(kIndexMethods[by.strategy == 'h' ? 1 : 0].oid, "", column.type.id));
    collations.push_back(CollationOidOf(context, column.type.id, column.collation));
    if (column.hidden) expressions.push_back(&column.default_expr);
  }
  if (!expressions.empty()) row.Text("partexprs", NodeTreeOf(table.id, expressions));
  const bool has_default = !by.partitions.empty() && by.partitions.back().is_default;
  row.Int("partrelid", table.id)
      .Char("partstrat", by.strategy)
      .Int("partnatts", static_cast<int64_t>(numbers.size()))
      .Int("partdefid", has_default ? by.partitions.back().id : 0)
      .Set("partattrs", Int2Vector(numbers))
      .Set("partclass", OidVector(classes))
      .Set("partcollation", OidVector(collations))
      .Emit();
}

void FillPartitionedTable(const VirtualContext& context, RowMaker& row) {
  ForEachTable(context, [&](const TableDescriptor& table) {
    if (table.is_partitioned()) EmitPartitionedTable(context, table, row);
  });
}

void FillInherits(const VirtualContext& context, RowMaker& row) {
  const auto emit = [&](DescriptorId child, DescriptorId parent) {
    if (parent != 0) row.Int("inhrelid", child).Int("inhparent", parent).Int("inhseqno", 1).Emit();
  };
  ForEachTable(context, [&](const TableDescriptor& table) {
    emit(table.id, table.partition_of);
    for (const IndexDescriptor& index : table.indexes) emit(index.oid, index.inherited_from);
  });
}

constexpr NamedFiller kPartitionFillers[] = {
    {"pg_catalog", "pg_partitioned_table", FillPartitionedTable},
    {"pg_catalog", "pg_inherits", FillInherits},
};

}  // namespace

std::span<const NamedFiller> PartitionFillers() {
  return kPartitionFillers;
}

}  // namespace steno::sql
