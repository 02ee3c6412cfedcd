#include "sql/catalog/rows/entry_encoder.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "base/check.h"
#include "kv/api/keys.h"
#include "sql/types/row_codec.h"

namespace steno::sql {

EntryEncoder::EntryEncoder(const TableDescriptor& table, const IndexDescriptor& index)
    : prefix_(kv::keys::IndexPrefix(table.key_id(), index.id)),
      rules_(table.text_rules),
      unique_(index.unique),
      nulls_not_distinct_(index.nulls_not_distinct),
      parts_(PartsOf(table, index)) {
  const auto hold_column = [&](uint32_t id) {
    const auto ordinal = static_cast<size_t>(table.OrdinalOf(id));
    Hold({.type = table.columns[ordinal].type, .id = id, .ordinal = ordinal, .descending = false},
         /*if_lossy=*/false);
  };
  for (const Part& part : parts_) Hold(part, /*if_lossy=*/true);
  if (index.primary) {
    const auto in_key = [this](uint32_t id) {
      return std::ranges::any_of(parts_, [id](const Part& part) { return part.id == id; });
    };
    for (const ColumnDescriptor& column : table.columns) {
      if (!column.only_in_indexes() && !in_key(column.id)) hold_column(column.id);
    }
  } else {
    primary_ = PartsOf(table, table.primary());
    for (const Part& part : primary_) Hold(part, /*if_lossy=*/!index.unique);
    for (uint32_t id : index.included) hold_column(id);
  }
  std::ranges::sort(held_, {}, &Held::id);
}

EntryEncoder::Parts EntryEncoder::PartsOf(const TableDescriptor& table,
                                          const IndexDescriptor& index) {
  Parts parts;
  for (const IndexColumn& column : index.columns) {
    const int ordinal = table.OrdinalOf(column.column_id);
    CHECK(ordinal >= 0) << "table " << table.name << " has no column " << column.column_id;
    parts.push_back({.type = table.columns[static_cast<size_t>(ordinal)].type,
                     .id = column.column_id,
                     .ordinal = static_cast<size_t>(ordinal),
                     .descending = column.descending});
  }
  return parts;
}

void EntryEncoder::Hold(const Part& part, bool if_lossy) {
  if (if_lossy && !KeyMayLose(part.type)) return;
  const auto held = std::ranges::find(held_, part.id, &Held::id);
  if (held == held_.end()) {
    held_.push_back(
        {.id = part.id, .ordinal = part.ordinal, .if_lossy = if_lossy, .type = part.type});
  } else {
    held->if_lossy = held->if_lossy && if_lossy;
  }
}

// True if one of the columns is NULL.
bool EntryEncoder::Append(const Parts& parts, std::span<const Datum> row, std::string* key) const {
  bool has_null = false;
  for (const Part& part : parts) {
    const Datum& value = row[part.ordinal];
    has_null |= value.is_null();
    EncodeKeyColumn({part.type, rules_}, value, part.descending, key);
  }
  return has_null;
}

bool EntryEncoder::EncodeKey(std::span<const Datum> row, std::string* key) const {
  constexpr size_t kColumnBytes = 10;  // of an integer, and most are
  key->clear();
  key->reserve(prefix_.size() + kColumnBytes * (parts_.size() + primary_.size()));
  key->append(prefix_);
  const bool has_null = Append(parts_, row, key);
  const bool decides = unique_ && (!has_null || nulls_not_distinct_) && !primary_.empty();
  if (!decides) Append(primary_, row, key);
  return decides;
}

void EntryEncoder::EncodeValue(std::span<const Datum> row, std::string* value,
                               RowVersion version) const {
  value->clear();
  ValueEncoder encoder(std::move(*value));
  for (const Held& column : held_) {
    const Datum& datum = row[column.ordinal];
    if (column.if_lossy && !KeyLosesDatum({column.type, rules_}, datum)) continue;
    const bool is_float = column.type.id == TypeId::kFloat8 || column.type.id == TypeId::kFloat4;
    if (is_float && !datum.is_null() && std::isnan(datum.as_double()) &&
        std::ranges::count(primary_, column.id, &Part::id) > 0) {
      // The primary key drops a NaN's sign, and CHECK derives the entry from the stored row.
      encoder.Add(column.id, Datum::Double(std::numeric_limits<double>::quiet_NaN()));
    } else {
      encoder.Add(column.id, datum);
    }
  }
  if (version != RowVersion::kNone)
    encoder.Add(kRowVersionId, Datum::Int(static_cast<int64_t>(version)));
  *value = encoder.Take();
}

}  // namespace steno::sql
