// StatsBuilder: TableStats of rows and index entries that are read one after the other. Pure.
//
// Entries come in the order of their index, so combinations of its first columns are counted by the
// places where they change. Values of single columns are estimated from the smallest of their
// hashes: of n values that are spread evenly, the k-th smallest stands at k / n. Which values are
// frequent, and how they are spread, a sample of the rows tells.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/rows/table_stats.h"
#include "sql/types/batch.h"

namespace steno::sql {

class DistinctCounter {
 public:
  static constexpr size_t kKept = 1024;

  void Add(uint64_t hash);
  double Estimate() const;

 private:
  std::vector<uint64_t> smallest_;  // in order, each once
};

class StatsBuilder {
 public:
  explicit StatsBuilder(TablePtr table);

  // A full row of the table.
  void AddRow(const Row& row);
  // An entry of the index, which has to be public; in order.
  void AddEntry(uint32_t index_id, std::string_view key);
  TableStats Finish() const;
  // What it keeps in memory, about.
  int64_t bytes() const { return bytes_; }

 private:
  struct ColumnCount {
    int64_t nulls = 0;
    DistinctCounter distinct;
    std::vector<std::string> sample;  // as keys; empty: NULL
  };
  struct IndexCount {
    std::string last_key;
    std::vector<int64_t> distinct;
  };
  // The sample has so many rows, and fewer where a table has many columns: so many values in all,
  // but enough rows to tell anything.
  static constexpr size_t kSampleRowsMax = 8192;
  static constexpr size_t kSampleRowsMin = 256;
  static constexpr size_t kSampleValues = 32 * kSampleRowsMax;
  // Fills in what the sample tells.
  static void Describe(std::vector<std::string> sample, TableStats::Column* column);
  // Where the sample has a place for the row that was counted last; sample_rows_: nowhere.
  size_t PlaceInSample() const;
  using Ends = absl::InlinedVector<size_t, 8>;
  // Where the key's columns end.
  Ends EndsOf(const IndexDescriptor& index, std::string_view key) const;

  const TablePtr table_;
  size_t sample_rows_ = 0;
  int64_t bytes_ = 0;
  int64_t rows_ = 0;
  std::vector<ColumnCount> columns_;  // one an ordinal
  std::vector<IndexCount> indexes_;   // as the table's
};

}  // namespace steno::sql
