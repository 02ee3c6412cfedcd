#include "sql/catalog/rows/vector_index.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "kv/api/keys.h"
#include "sql/catalog/rows/index_method.h"
#include "sql/types/errors.h"
#include "sql/types/vector/vector.h"

namespace steno::sql {
namespace {

// Big-endian, so that keys are in the order of their cells.
std::string CellBytes(CellId cell) {
  std::string bytes;
  for (int shift = 24; shift >= 0; shift -= 8) bytes.push_back(static_cast<char>(cell >> shift));
  return bytes;
}

CellId CellOfBytes(std::string_view bytes) {
  CellId cell = 0;
  for (const char byte : bytes) cell = cell << 8 | static_cast<uint8_t>(byte);
  return cell;
}

std::optional<vec::Metric> MetricOfIndex(const IndexDescriptor& index) {
  if (!index.inverted || !IsVectorMethod(MethodOf(index).name)) return std::nullopt;
  return MetricOfVectorClass(index.columns[0].operator_class);
}

}  // namespace

std::optional<vec::Metric> MetricOfVectorClass(std::string_view operator_class) {
  if (operator_class.starts_with("sparsevec_")) return std::nullopt;
  if (operator_class.empty() || operator_class.ends_with("_l2_ops")) return vec::Metric::kL2;
  if (operator_class.ends_with("_cosine_ops")) return vec::Metric::kCosine;
  if (operator_class.ends_with("_ip_ops")) return vec::Metric::kNegativeProduct;
  return std::nullopt;
}

bool HasVectorIndex(const TableDescriptor& table) {
  return std::ranges::any_of(
      table.indexes, [](const IndexDescriptor& index) { return MetricOfIndex(index).has_value(); });
}

std::optional<VectorIndex> VectorIndex::Of(const TableDescriptor& table,
                                           const IndexDescriptor& index) {
  const std::optional<vec::Metric> metric = MetricOfIndex(index);
  if (!metric.has_value()) return std::nullopt;
  return VectorIndex(table, index, *metric);
}

VectorIndex::VectorIndex(const TableDescriptor& table, const IndexDescriptor& index,
                         vec::Metric metric)
    : table_(&table),
      index_(&index),
      metric_(metric),
      ordinal_(static_cast<size_t>(table.OrdinalOf(index.columns[0].column_id))),
      prefix_(kv::keys::IndexPrefix(table.key_id(), index.id)),
      primary_prefix_(kv::keys::IndexPrefix(table.key_id(), table.primary().id)) {}

int64_t VectorIndex::Option(std::string_view name, int64_t otherwise) const {
  for (const auto& [key, text] : index_->options) {
    if (int64_t value = 0; key == name && absl::SimpleAtoi(text, &value)) return value;
  }
  return otherwise;
}

std::string_view VectorIndex::ValueOf(std::span<const Datum> row) const {
  if (row[ordinal_].is_null() || !HasEntry(*table_, *index_, row)) return {};
  return row[ordinal_].as_string();
}

std::optional<vec::Point> VectorIndex::PointOf(std::span<const Datum> row) const {
  return ValueOf(row).empty() ? std::nullopt : PointOf(row[ordinal_]);
}

std::optional<vec::Point> VectorIndex::PointOf(const Datum& value) const {
  std::vector<float> elements = vec::FloatsOf(type().id, value);
  if (std::ssize(elements) != type().typmod) return std::nullopt;
  if (metric_ == vec::Metric::kCosine && !vec::Normalize(elements)) return std::nullopt;
  return vec::Rotate(std::move(elements));
}

std::string VectorIndex::RowIdOf(std::span<const Datum> row) const {
  return PrimaryKeyOf(*table_, row).substr(primary_prefix_.size());
}

kv::Key VectorIndex::PrimaryKey(std::string_view row_id) const {
  return kv::Key(primary_prefix_).append(row_id);
}

kv::Key VectorIndex::CentroidKey(CellId cell) const {
  return prefix_ + 'c' + CellBytes(cell);
}

kv::Key VectorIndex::CodeKey(CellId cell, std::string_view row_id) const {
  return (prefix_ + 'e' + CellBytes(cell)).append(row_id);
}

void VectorIndex::AddEntries(std::string_view row_id, const vec::Point& point, CellId cell,
                             const float* centroid, std::vector<IndexEntry>* entries) const {
  entries->push_back({CodeKey(cell, row_id), vec::Encode(point, centroid)});
  entries->push_back({RowKey(row_id), CellBytes(cell)});
}

std::vector<IndexEntry> VectorIndex::DefaultEntriesOf(std::span<const Datum> row) const {
  std::vector<IndexEntry> entries;
  if (const std::optional<vec::Point> point = PointOf(row)) {
    AddEntries(RowIdOf(row), *point, kDefaultCell, nullptr, &entries);
  }
  return entries;
}

VectorIndex::ParsedKey VectorIndex::Parse(std::string_view key) const {
  using enum ParsedKey::Kind;
  key.remove_prefix(prefix_.size());
  if (key.starts_with('e') && key.size() > 1 + sizeof(CellId)) {
    return {kCode, CellOfBytes(key.substr(1, sizeof(CellId))), key.substr(1 + sizeof(CellId))};
  }
  if (key.starts_with('r')) return {.kind = kRow, .row_id = key.substr(1)};
  return {.kind = key.starts_with('c') || key == "h" ? kOfCells : kDamaged};
}

std::optional<CellId> VectorIndex::CellIn(const std::optional<std::string>& value) {
  if (!value.has_value() || value->size() != sizeof(CellId)) return std::nullopt;
  return CellOfBytes(*value);
}

SqlError VectorIndex::Damaged() const {
  return errors::DataCorrupted("index \"" + index_->name + "\" is damaged")
      .WithHint("Run REINDEX. If that fails too, drop the index and create it again.");
}

}  // namespace steno::sql
