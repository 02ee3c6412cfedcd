// The keys of an index of vectors (ADR 21). Rows are grouped into cells around centroids:
//
//   keys::IndexPrefix + 'c' + cell                 ->  its centroid
//                     + 'e' + cell + primary key   ->  the row's code (types/vector/quantizer.h)
//                     + 'h'                        ->  the number of centroids, and their digest
//                     + 'r' + primary key          ->  the row's cell
//
// Cells are only ever added, and a centroid never changes. A row is correct in any cell, and is
// found soonest in its nearest one. Cell 0 needs no key: its centroid is the origin, every search
// reads it, and whoever knows no other cell puts rows there. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/table_codec.h"
#include "sql/types/vector/distance.h"
#include "sql/types/vector/quantizer.h"

namespace steno::sql {

using CellId = uint32_t;
inline constexpr CellId kDefaultCell = 0;

// Returns none for a class whose indexes have no entries.
std::optional<vec::Metric> MetricOfVectorClass(std::string_view operator_class);
bool HasVectorIndex(const TableDescriptor& table);

// A "row id" here is the row's primary key without its index prefix.
class VectorIndex {
 public:
  // Returns none for every other index. The descriptors outlive the result.
  static std::optional<VectorIndex> Of(const TableDescriptor& table, const IndexDescriptor& index);

  const TableDescriptor& table() const { return *table_; }
  const IndexDescriptor& descriptor() const { return *index_; }
  vec::Metric metric() const { return metric_; }
  Type type() const { return table_->columns[ordinal_].type; }
  size_t width() const { return vec::PointWidth(static_cast<size_t>(type().typmod)); }
  // A cell with more entries is split.
  int64_t cell_size() const { return Option("cell_size", 256); }
  int64_t Option(std::string_view name, int64_t otherwise) const;

  // The bytes of the row's vector; empty if it is NULL or outside a partial index.
  std::string_view ValueOf(std::span<const Datum> row) const;
  // Returns none if the row has no entry. For cosine distances a zero vector has none.
  std::optional<vec::Point> PointOf(std::span<const Datum> row) const;
  std::optional<vec::Point> PointOf(const Datum& value) const;
  std::string RowIdOf(std::span<const Datum> row) const;
  kv::Key PrimaryKey(std::string_view row_id) const;

  kv::Key HeadKey() const { return prefix_ + 'h'; }
  kv::Key CentroidKey(CellId cell) const;
  kv::Key RowKey(std::string_view row_id) const { return (prefix_ + 'r').append(row_id); }
  kv::Key CodeKey(CellId cell, std::string_view row_id) const;
  kv::Span CellSpan(CellId cell) const { return {CodeKey(cell, ""), CodeKey(cell + 1, "")}; }
  // Appends the two keys of a row. `centroid`: of the cell.
  void AddEntries(std::string_view row_id, const vec::Point& point, CellId cell,
                  const float* centroid, std::vector<IndexEntry>* entries) const;
  // Returns the keys of a row in the default cell.
  std::vector<IndexEntry> DefaultEntriesOf(std::span<const Datum> row) const;

  struct ParsedKey {
    enum class Kind : uint8_t { kOfCells, kCode, kRow, kDamaged };
    Kind kind = Kind::kDamaged;
    CellId cell = kDefaultCell;  // of a code
    std::string_view row_id = {};
  };
  // REQUIRES: it is a key of this index.
  ParsedKey Parse(std::string_view key) const;
  // Decodes the value of a RowKey. Returns none if it is absent or damaged.
  static std::optional<CellId> CellIn(const std::optional<std::string>& value);

  SqlError Damaged() const;

 private:
  VectorIndex(const TableDescriptor& table, const IndexDescriptor& index, vec::Metric metric);

  const TableDescriptor* table_;
  const IndexDescriptor* index_;
  vec::Metric metric_;
  size_t ordinal_;
  kv::Key prefix_;
  kv::Key primary_prefix_;
};

}  // namespace steno::sql
