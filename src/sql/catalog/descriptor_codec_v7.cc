#include "sql/catalog/descriptor_codec_v7.h"

#include <algorithm>

#include "sql/catalog/rows/missing_value.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {

static void WritePartitioning(RecordWriter& w, const TableDescriptor& table) {
  w.Varint(table.partition_of);
  w.U8(static_cast<uint8_t>(table.partitioning.strategy));
  w.Ids(table.partitioning.column_ids);
  w.Varint(table.partitioning.partitions.size());
  for (const Partition& partition : table.partitioning.partitions) {
    w.Varint(partition.id);
    w.Bool(partition.is_default);
    w.Varint(partition.values.size());
    for (const std::string& value : partition.values) w.String(value);
    w.String(partition.lower);
    w.String(partition.upper);
    w.Varint(partition.modulus);
    w.Varint(partition.remainder);
  }
}

static void ReadPartitioning(RecordReader& r, TableDescriptor* table) {
  table->partition_of = r.Id();
  const auto strategy = static_cast<char>(r.U8());
  r.Require(strategy == 0 || strategy == 'l' || strategy == 'r' || strategy == 'h');
  table->partitioning.strategy = strategy;
  table->partitioning.column_ids = r.Ids();
  table->partitioning.partitions = r.List([&] {
    Partition partition;
    partition.id = r.Id();
    partition.is_default = r.Bool();
    partition.values = r.List([&] { return r.String(); });
    partition.lower = r.String();
    partition.upper = r.String();
    partition.modulus = r.Id();
    partition.remainder = r.Id();
    r.Require(strategy != 'h' || partition.remainder < partition.modulus);
    return partition;
  });
}

void WriteAggregate(RecordWriter& w, const std::optional<Routine::Aggregate>& aggregate) {
  w.Bool(aggregate.has_value());
  if (!aggregate.has_value()) return;
  for (const auto* function : {&aggregate->step, &aggregate->finish, &aggregate->combine}) {
    w.String(function->name.bytes());
    w.Varint(function->oid);
    w.Bool(function->strict);
  }
  w.Varint(static_cast<uint32_t>(aggregate->state.id));
  w.Bool(aggregate->initial.has_value());
  w.String(aggregate->initial.value_or(""));
  w.Bool(aggregate->finish_takes_arguments);
}

std::optional<Routine::Aggregate> ReadAggregate(RecordReader& r) {
  if (!r.Bool()) return std::nullopt;
  Routine::Aggregate aggregate;
  for (auto* function : {&aggregate.step, &aggregate.finish, &aggregate.combine}) {
    function->name = StoredSql::Name(r.String());
    function->oid = r.Id();
    function->strict = r.Bool();
  }
  aggregate.state.id = TypeId{r.Id()};
  const bool has_initial = r.Bool();
  std::string initial = r.String();
  if (has_initial) aggregate.initial = std::move(initial);
  aggregate.finish_takes_arguments = r.Bool();
  return aggregate;
}

static void WriteReplication(RecordWriter& w, const TableDescriptor& table) {
  w.U8(static_cast<uint8_t>(table.replica_identity));
  w.Varint(table.identity_index);
  w.Varint(table.truncations);
}

static void ReadReplication(RecordReader& r, TableDescriptor* table) {
  table->replica_identity = static_cast<char>(r.U8());
  r.Require(std::string_view("dfni").find(table->replica_identity) != std::string_view::npos);
  table->identity_index = r.Id();
  table->truncations = r.Id();
}

void WriteTableAdditions(RecordWriter& w, const TableDescriptor& table) {
  WritePartitioning(w, table);
  WriteReplication(w, table);
  const auto is_named = [](const ColumnDescriptor& c) { return !c.not_null_name.empty(); };
  const auto has_value = [](const ColumnDescriptor& c) { return !c.missing_value.empty(); };
  const bool has_missing = std::ranges::any_of(table.columns, has_value);
  const bool has_tablespace = has_missing || table.tablespace != kv::kDefaultTablespace;
  if (!has_tablespace && table.of_type == 0 && std::ranges::none_of(table.columns, is_named))
    return;
  w.Varint(table.of_type);
  for (const ColumnDescriptor& column : table.columns) w.String(column.not_null_name);
  if (has_tablespace) w.Varint(table.tablespace);
  if (!has_missing) return;
  for (const ColumnDescriptor& column : table.columns) w.String(column.missing_value);
}

void ReadTableAdditions(RecordReader& r, TableDescriptor* table) {
  ReadPartitioning(r, table);
  ReadReplication(r, table);
  if (r.AtEnd()) return;
  table->of_type = r.Id();
  for (ColumnDescriptor& column : table->columns) column.not_null_name = r.String();
  if (!r.AtEnd()) table->tablespace = r.Id();
  if (r.AtEnd()) return;
  for (ColumnDescriptor& column : table->columns) {
    column.missing_value = r.String();
    r.Require(DecodeMissingValue(column.missing_value).has_value());
  }
}

void WriteOptions(RecordWriter& w,
                  const std::vector<std::pair<std::string, std::string>>& options) {
  w.Varint(options.size());
  for (const auto& [name, value] : options) {
    w.String(name);
    w.String(value);
  }
}

std::vector<std::pair<std::string, std::string>> ReadOptions(RecordReader& r) {
  return r.List([&] {
    std::string name = r.String();
    std::string value = r.String();
    return std::pair(std::move(name), std::move(value));
  });
}

void WriteTypeAdditions(RecordWriter& w, const TypeDescriptor& type) {
  w.Varint(type.base_domain);
  if (!type.not_null_name.empty()) w.String(type.not_null_name);
  if (!type.dropped_field_ids.empty()) w.Ids(type.dropped_field_ids);
  if (!IsOwnRangeId(type.id)) return;
  w.String(type.subtype_diff.bytes());
  w.Varint(type.range_collation);
}

void ReadTypeAdditions(RecordReader& r, TypeDescriptor* type) {
  type->base_domain = r.Id();
  if (type->not_null && !r.AtEnd()) type->not_null_name = r.String();
  if (type->composite && !r.AtEnd()) type->dropped_field_ids = r.Ids();
  if (!IsOwnRangeId(type->id)) return;
  type->subtype_diff = StoredSql::Name(r.String());
  type->range_collation = r.Id();
}

}  // namespace steno::sql
