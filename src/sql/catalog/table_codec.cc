#include "sql/catalog/table_codec.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/check.h"
#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/bootstrap.h"
#include "sql/catalog/rows/entry_encoder.h"
#include "sql/catalog/rows/inverted_index.h"
#include "sql/catalog/rows/missing_value.h"
#include "sql/catalog/rows/partition_tree.h"
#include "sql/expr/pretty_text.h"
#include "sql/expr/stored_relations.h"
#include "sql/types/errors.h"
#include "sql/types/io.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

const ColumnDescriptor& ColumnOf(const TableDescriptor& table, uint32_t column_id, int* ordinal) {
  *ordinal = table.OrdinalOf(column_id);
  CHECK(*ordinal >= 0) << "table " << table.name << " has no column " << column_id;
  return table.columns[static_cast<size_t>(*ordinal)];
}

// Appends the first `count` columns of `index` to *key.
void AppendKeyColumns(const TableDescriptor& table, const IndexDescriptor& index,
                      std::span<const Datum> row, kv::Key* key, size_t count = SIZE_MAX) {
  for (const IndexColumn& part : index.columns) {
    if (count-- == 0) break;
    int ordinal;
    const ColumnDescriptor& column = ColumnOf(table, part.column_id, &ordinal);
    EncodeKeyColumn(table.KeyTypeOf(column), row[static_cast<size_t>(ordinal)], part.descending,
                    key);
  }
}

bool IsKeyColumn(const IndexDescriptor& index, uint32_t column_id) {
  return std::any_of(index.columns.begin(), index.columns.end(),
                     [&](const IndexColumn& c) { return c.column_id == column_id; });
}

}  // namespace

kv::Key PrimaryKeyOf(const TableDescriptor& table, std::span<const Datum> row) {
  const PartitionTree::Leaf* leaf = table.tree == nullptr ? nullptr : table.tree->LeafNamedBy(row);
  if (leaf != nullptr) return PrimaryKeyOf(*leaf->table, leaf->FromRoot(row));
  kv::Key key = kv::keys::IndexPrefix(table.key_id(), table.primary().id);
  AppendKeyColumns(table, table.primary(), row, &key);
  return key;
}

std::vector<int> RowKeyOrdinals(const TableDescriptor& table) {
  std::vector<int> ordinals;
  if (table.tree == nullptr) {
    for (const IndexColumn& part : table.primary().columns) {
      ordinals.push_back(table.OrdinalOf(part.column_id));
    }
    return ordinals;
  }
  std::set<int> of_leaves;
  for (const PartitionTree::Leaf& leaf : table.tree->leaves()) {
    for (const int ordinal : RowKeyOrdinals(*leaf.table)) {
      of_leaves.insert(leaf.root_ordinals[static_cast<size_t>(ordinal)]);
    }
  }
  ordinals.push_back(static_cast<int>(table.tree->tableoid()));
  ordinals.insert(ordinals.end(), of_leaves.begin(), of_leaves.end());
  return ordinals;
}

std::string PrimaryValueOf(const TableDescriptor& table, std::span<const Datum> row,
                           RowVersion version) {
  std::string value;
  EntryEncoder(table, table.primary()).EncodeValue(row, &value, version);
  return value;
}

std::vector<IndexEntry> IndexEntriesOf(const TableDescriptor& table, const IndexDescriptor& index,
                                       std::span<const Datum> row) {
  std::vector<IndexEntry> entries;
  if (!HasEntry(table, index, row)) return entries;
  if (!index.inverted) {
    entries.push_back(IndexEntryOf(table, index, row));
    return entries;
  }
  for (kv::Key& key : InvertedKeysOf(table, index, row)) entries.push_back({std::move(key), {}});
  return entries;
}

IndexEntry IndexEntryOf(const TableDescriptor& table, const IndexDescriptor& index,
                        std::span<const Datum> row) {
  CHECK(!index.primary && !index.inverted);
  DCHECK(HasEntry(table, index, row));
  const EntryEncoder encoder(table, index);
  IndexEntry entry;
  entry.must_be_unique = encoder.EncodeKey(row, &entry.key);
  encoder.EncodeValue(row, &entry.value);
  return entry;
}

bool HasEntry(const TableDescriptor& table, const IndexDescriptor& index,
              std::span<const Datum> row) {
  if (!index.partial()) return true;
  const Datum& holds = row[static_cast<size_t>(table.OrdinalOf(index.predicate_column))];
  return !holds.is_null() && holds.as_bool();
}

kv::Span EntriesWith(const TableDescriptor& table, const IndexDescriptor& index,
                     std::span<const Datum> row, size_t columns) {
  kv::Key prefix = kv::keys::IndexPrefix(table.key_id(), index.id);
  AppendKeyColumns(table, index, row, &prefix, columns);
  kv::Key end = PrefixEnd(prefix);
  return {std::move(prefix), std::move(end)};
}

RowReader::RowReader(const TableDescriptor* table, const IndexDescriptor* index,
                     std::vector<int> wanted_ordinals)
    : table_(table),
      index_(index),
      prefix_size_(kv::keys::IndexPrefix(table->key_id(), index->id).size()),
      width_(wanted_ordinals.size()) {
  std::map<uint32_t, int> targets;  // column id -> position
  for (size_t i = 0; i < wanted_ordinals.size(); ++i) {
    if (wanted_ordinals[i] < 0) continue;
    positions_.push_back(i);
    const auto ordinal = static_cast<size_t>(wanted_ordinals[i]);
    CHECK(targets.emplace(table->columns[ordinal].id, static_cast<int>(i)).second);
  }
  const auto parts_of = [&](const IndexDescriptor& of) {
    std::vector<KeyPart> parts;
    for (const IndexColumn& part : of.columns) {
      int ordinal;
      const ColumnDescriptor& column = ColumnOf(*table, part.column_id, &ordinal);
      const auto target = targets.find(part.column_id);
      parts.push_back({column.type, part.column_id, part.descending,
                       target == targets.end() ? -1 : target->second,
                       !part.descending && HasIntegerKey(column.type.id)});
    }
    return parts;
  };
  if (!index->inverted) key_parts_ = parts_of(*index);
  if (!index->primary) primary_parts_ = parts_of(table->primary());
  const auto last_wanted = [](const std::vector<KeyPart>& parts) {
    size_t end = parts.size();
    while (end > 0 && parts[end - 1].target < 0) --end;
    return end;
  };
  primary_parts_read_ = last_wanted(primary_parts_);
  // The primary key's columns come behind all others.
  key_parts_read_ = primary_parts_read_ > 0 ? key_parts_.size() : last_wanted(key_parts_);
  for (const auto& [id, target] : targets) {
    const bool in_key = std::ranges::any_of(key_parts_, [id = id](const KeyPart& part) {
      return part.column_id == id && !KeyMayLose(part.type);
    });
    if (!in_key) {
      const auto ordinal = static_cast<size_t>(wanted_ordinals[static_cast<size_t>(target)]);
      const std::string& missing = table->columns[ordinal].missing_value;
      // Other indexes are filled after their columns are added, so their entries lack none.
      if (index->primary && !missing.empty())
        missing_values_.emplace_back(value_ids_.size(), DecodeMissingValue(missing).value());
      value_ids_.push_back(id);
      value_targets_.push_back(static_cast<uint32_t>(target));
    }
    covers_ = covers_ &&
              (index->primary || IsKeyColumn(*index, id) || IsKeyColumn(table->primary(), id) ||
               std::ranges::count(index->included, id) > 0);
  }
}

kv::ColumnMask RowReader::ColumnsRead() const {
  // PrimaryKey looks at more of a secondary entry. And a mask of all columns only adds work.
  if (!index_->primary || positions_.size() == table_->columns.size()) return kv::kAllColumns;
  kv::ColumnMask columns = kv::kPresence;
  for (const uint32_t id : value_ids_) columns |= kv::MaskOfColumn(id);
  return columns;
}

// Most keys are integers, and most of those are there.
bool RowReader::DecodeKeyPart(const KeyPart& part, std::string_view* key, Datum* value) const {
  constexpr char kNotNull = '\x01';
  if (!part.integer || key->empty() || key->front() != kNotNull) {
    return DecodeKeyColumn({part.type, table_->text_rules}, part.descending, key, value);
  }
  std::string_view rest = key->substr(1);
  int64_t integer;
  if (!DecodeInt64(&rest, &integer)) return false;
  *value = Datum::Int(integer);
  *key = rest;
  return true;
}

inline bool RowReader::DecodeValue(std::string_view value, std::span<Datum* const> value_columns,
                                   size_t row) const {
  for (const auto& [place, missing] : missing_values_) value_columns[place][row] = missing;
  return DecodeValueColumns(value, value_ids_, value_columns, row);
}

bool RowReader::Decode(std::string_view key, std::string_view value,
                       std::span<Datum* const> columns, std::span<Datum* const> value_columns,
                       size_t row) const {
  if (key.size() < prefix_size_) return false;
  key = index_->inverted ? RowOfInvertedKey(key) : key.substr(prefix_size_);
  Datum ignored;
  const auto decode = [&](const std::vector<KeyPart>& parts, size_t count) {
    for (size_t i = 0; i < count; ++i) {
      const int target = parts[i].target;
      Datum* const datum = target < 0 ? &ignored : &columns[static_cast<size_t>(target)][row];
      if (!DecodeKeyPart(parts[i], &key, datum)) return false;
    }
    return true;
  };
  if (!decode(key_parts_, key_parts_read_)) return false;
  if (primary_parts_read_ > 0 && !key.empty() && !decode(primary_parts_, primary_parts_read_)) {
    return false;
  }
  return value_ids_.empty() || DecodeValue(value, value_columns, row);
}

bool RowReader::Decode(std::string_view key, std::string_view value, Row* row) const {
  row->clear();
  row->resize(width_);
  absl::InlinedVector<Datum*, 16> columns;
  for (Datum& datum : *row) columns.push_back(&datum);
  absl::InlinedVector<Datum*, 16> value_columns;
  for (uint32_t target : value_targets_) value_columns.push_back(&(*row)[target]);
  return Decode(key, value, columns, value_columns, 0);
}

template <typename EntryOf>
bool RowReader::DecodeEach(const kv::ScanReply& entries, size_t rows, EntryOf entry_of,
                           Batch* out) const {
  if (positions_.empty()) return true;
  std::vector<Datum*> columns(width_);
  for (size_t position : positions_) {
    out->mutable_column(position).Resize(rows);
    columns[position] = out->mutable_column(position).mutable_values().data();
  }
  std::vector<Datum*> value_columns;
  for (uint32_t target : value_targets_) value_columns.push_back(columns[target]);
  if (key_parts_read_ == 0 && primary_parts_read_ == 0) {
    // The value has all of it.
    for (size_t i = 0; i < rows; ++i) {
      const std::string_view value = entries.value(entry_of(i));
      if (!DecodeValue(value, value_columns, i)) return false;
    }
    return true;
  }
  for (size_t i = 0; i < rows; ++i) {
    const size_t entry = entry_of(i);
    if (!Decode(entries.key(entry), entries.value(entry), columns, value_columns, i)) return false;
  }
  return true;
}

bool RowReader::Decode(const kv::ScanReply& entries, size_t begin, size_t rows, Batch* out) const {
  return DecodeEach(entries, rows, [begin](size_t i) { return begin + i; }, out);
}

bool RowReader::Decode(const kv::ScanReply& entries, size_t begin,
                       std::span<const uint32_t> selection, Batch* out) const {
  return DecodeEach(entries, selection.size(), [&](size_t i) { return begin + selection[i]; }, out);
}

bool RowReader::PrimaryKey(std::string_view key, std::string_view value, kv::Key* primary) const {
  if (index_->primary) {
    *primary = std::string(key);
    return true;
  }
  if (key.size() < prefix_size_) return false;
  key = index_->inverted ? RowOfInvertedKey(key) : key.substr(prefix_size_);
  for (const KeyPart& part : key_parts_) {
    if (!SkipKeyColumn({part.type, table_->text_rules}, part.descending, &key)) return false;
  }
  *primary = kv::keys::IndexPrefix(table_->key_id(), table_->primary().id);
  if (!key.empty()) {
    // The primary key's columns end the key as they begin the primary's.
    primary->append(key);
    return true;
  }
  std::map<uint32_t, Datum> values;
  ValueDecoder decoder(value);
  while (decoder.Next()) {
    if (!decoder.Read(&values[decoder.column_id()])) return false;
  }
  if (!decoder.ok()) return false;
  for (const KeyPart& part : primary_parts_) {
    const auto it = values.find(part.column_id);
    if (it == values.end()) return false;
    EncodeKeyColumn({part.type, table_->text_rules}, it->second, part.descending, primary);
  }
  return true;
}

KeyDescription DescribeKey(const TableDescriptor& table, const IndexDescriptor& index,
                           std::span<const Datum> row) {
  KeyDescription out;
  for (const IndexColumn& part : index.columns) {
    int ordinal;
    const ColumnDescriptor& column = ColumnOf(table, part.column_id, &ordinal);
    const Datum& value = row[static_cast<size_t>(ordinal)];
    if (!out.columns.empty()) {
      out.columns += ", ";
      out.values += ", ";
    }
    out.columns +=
        column.only_in_indexes() ? PrettyText(SqlForMessage(column.default_expr)) : column.name;
    out.values += TextForMessage(column.type, value);
  }
  return out;
}

SqlError DuplicateKeyError(const TableDescriptor& table, const IndexDescriptor& index,
                           std::span<const Datum> row) {
  const KeyDescription key = DescribeKey(table, index, row);
  return AtTable(errors::UniqueViolation(table.name, index.name, key.columns, key.values), table);
}

SqlError AtTable(SqlError error, const TableDescriptor& table) {
  error.table = table.name;
  // The only schema of each database that tables with constraints can be in.
  const bool is_public =
      table.schema_id == kPublicSchemaId || table.schema_id == kPostgresPublicSchemaId;
  if (is_public) error.schema = "public";
  return error;
}

std::string DescribeRow(const TableDescriptor& table, std::span<const Datum> row) {
  // As PostgreSQL's ExecBuildSlotValueDescription cuts long values.
  constexpr size_t kValueBytesMax = 64;
  std::string out;
  for (size_t i = 0; i < table.columns.size(); ++i) {
    if (table.columns[i].hidden) continue;
    if (!out.empty()) out += ", ";
    std::string text = TextForMessage(table.columns[i].type, row[i]);
    if (text.size() > kValueBytesMax) text = text.substr(0, kValueBytesMax) + "...";
    out += text;
  }
  return out;
}

}  // namespace steno::sql
