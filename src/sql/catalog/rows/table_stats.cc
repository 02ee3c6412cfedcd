#include "sql/catalog/rows/table_stats.h"

#include <algorithm>
#include <bit>

#include "base/bytes.h"
#include "base/encoding.h"
#include "sql/catalog/rows/partition_hash.h"
#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

constexpr uint8_t kStatsFormatVersion = 1;

void PutDouble(double v, ByteWriter* out) {
  out->U64(std::bit_cast<uint64_t>(v));
}
bool GetDouble(ByteReader* in, double* v) {
  uint64_t bits = 0;
  if (!in->U64(&bits)) return false;
  *v = std::bit_cast<double>(bits);
  return *v >= 0;  // neither negative nor NaN
}
bool GetId(ByteReader* in, uint32_t* id) {
  uint64_t v = 0;
  if (!in->Varint(&v) || v > UINT32_MAX) return false;
  *id = static_cast<uint32_t>(v);
  return true;
}

bool ReadIndex(ByteReader* in, TableStats::Index* index) {
  uint64_t count = 0;
  if (!GetId(in, &index->id) || !in->Varint(&count)) return false;
  for (; count > 0; --count) {
    if (!GetDouble(in, &index->distinct.emplace_back())) return false;
  }
  return true;
}

bool ReadColumn(ByteReader* in, TableStats::Column* column) {
  return GetId(in, &column->id) && GetDouble(in, &column->null_part) &&
         GetDouble(in, &column->distinct);
}

bool ReadValues(ByteReader* in, TableStats::Column* column) {
  uint64_t count = 0;
  if (!GetId(in, &column->id) || !in->Varint(&count)) return false;
  for (; count > 0; --count) {
    TableStats::Column::Frequent& one = column->frequent.emplace_back();
    std::string_view key;
    if (!in->String(&key) || !GetDouble(in, &one.part)) return false;
    one.key = key;
  }
  if (!in->Varint(&count)) return false;
  for (; count > 0; --count) {
    std::string_view bound;
    if (!in->String(&bound)) return false;
    column->bounds.emplace_back(bound);
  }
  return true;
}

// Where the key stands between two others, as if keys in between were as frequent everywhere.
double PlaceBetween(std::string_view low, std::string_view high, std::string_view key) {
  const auto common = static_cast<size_t>(std::ranges::mismatch(low, high).in1 - low.begin());
  const auto number = [common](std::string_view k) {
    double n = 0;
    for (size_t i = common; i < common + sizeof(uint64_t); ++i) {
      n = n * 256 + (i < k.size() ? static_cast<uint8_t>(k[i]) : 0);
    }
    return n;
  };
  const double from = number(low);
  const double to = number(high);
  return to > from ? std::clamp((number(key) - from) / (to - from), 0.0, 1.0) : 0.5;
}

template <typename Item>
const Item* FindById(const std::vector<Item>& items, uint32_t id) {
  const auto it = std::ranges::find(items, id, &Item::id);
  return it == items.end() ? nullptr : &*it;
}

}  // namespace

const TableStats::Index* TableStats::FindIndex(uint32_t id) const {
  return FindById(indexes, id);
}
const TableStats::Column* TableStats::FindColumn(uint32_t id) const {
  return FindById(columns, id);
}

double TableStats::Column::PartAt(std::string_view key) const {
  double others = 1 - null_part;
  for (const Frequent& one : frequent) {
    if (one.key == key) return one.part;
    others -= one.part;
  }
  const double values = distinct - static_cast<double>(frequent.size());
  // There may be values now that were not there then.
  constexpr double kOthersMin = 1e-4;
  return std::max(others, kOthersMin) / std::max(values, 1.0);
}

std::optional<double> TableStats::Column::PartBelow(std::string_view key) const {
  if (bounds.size() < 2) return std::nullopt;
  const double all = 1 - null_part;
  const auto at = std::ranges::lower_bound(
      bounds, key, {}, [](const std::string& bound) { return std::string_view(bound); });
  if (at == bounds.begin()) return 0;
  if (at == bounds.end()) return all;
  const double before = static_cast<double>(at - bounds.begin()) - 1;
  return all * (before + PlaceBetween(*(at - 1), *at, key)) /
         static_cast<double>(bounds.size() - 1);
}

std::string EncodeValueStats(const TableStats& stats) {
  ByteWriter out;
  out.U8(kStatsFormatVersion);
  out.Varint(stats.columns.size());
  for (const TableStats::Column& column : stats.columns) {
    out.Varint(column.id);
    out.Varint(column.frequent.size());
    for (const TableStats::Column::Frequent& one : column.frequent) {
      out.String(one.key);
      PutDouble(one.part, &out);
    }
    out.Varint(column.bounds.size());
    for (const std::string& bound : column.bounds) out.String(bound);
  }
  return out.Take();
}

bool DecodeValueStats(std::string_view bytes, TableStats* stats) {
  ByteReader in(bytes);
  uint8_t version = 0;
  uint64_t count = 0;
  if (!in.U8(&version) || version != kStatsFormatVersion || !in.Varint(&count)) return false;
  std::vector<TableStats::Column> columns;
  for (; count > 0; --count) {
    if (!ReadValues(&in, &columns.emplace_back())) return false;
  }
  if (!in.empty()) return false;
  for (TableStats::Column& column : stats->columns) {
    const auto values = std::ranges::find(columns, column.id, &TableStats::Column::id);
    if (values == columns.end()) continue;
    column.frequent = std::move(values->frequent);
    column.bounds = std::move(values->bounds);
  }
  return true;
}

std::string StatsKeyOf(KeyType type, const Datum& value) {
  std::string key;
  EncodeKeyColumn(type, value, /*descending=*/false, &key);
  if (key.size() <= kStatsKeyBytes) return key;
  // Sort keys make keys more than twice as long. With a hash, such values can still be frequent.
  if (type.rules.sorts_by_language()) {
    const uint64_t hash = StableHash(key, /*seed=*/0);
    key.resize(kStatsKeyBytes - sizeof hash);
    EncodeUint64(hash, &key);
    return key;
  }
  // One byte more tells that it is longer.
  key.resize(kStatsKeyBytes + 1);
  return key;
}

std::string EncodeTableStats(const TableStats& stats) {
  ByteWriter out;
  out.U8(kStatsFormatVersion);
  PutDouble(stats.rows, &out);
  out.Varint(stats.indexes.size());
  for (const TableStats::Index& index : stats.indexes) {
    out.Varint(index.id);
    out.Varint(index.distinct.size());
    for (double distinct : index.distinct) PutDouble(distinct, &out);
  }
  out.Varint(stats.columns.size());
  for (const TableStats::Column& column : stats.columns) {
    out.Varint(column.id);
    PutDouble(column.null_part, &out);
    PutDouble(column.distinct, &out);
  }
  return out.Take();
}

std::optional<TableStats> DecodeTableStats(std::string_view bytes) {
  ByteReader in(bytes);
  TableStats stats;
  uint8_t version = 0;
  uint64_t count = 0;
  if (!in.U8(&version) || version != kStatsFormatVersion) return std::nullopt;
  if (!GetDouble(&in, &stats.rows) || !in.Varint(&count)) return std::nullopt;
  for (; count > 0; --count) {
    if (!ReadIndex(&in, &stats.indexes.emplace_back())) return std::nullopt;
  }
  if (!in.Varint(&count)) return std::nullopt;
  for (; count > 0; --count) {
    if (!ReadColumn(&in, &stats.columns.emplace_back())) return std::nullopt;
  }
  if (!in.empty()) return std::nullopt;
  return stats;
}

}  // namespace steno::sql
