// Finds how two copies of a table differ, from their rows in COPY's text format and in any order.
//
// The first pass over each copy fills a TableDigest, which has checksums for buckets of keys. If
// the digests differ, a second pass collects the rows of some buckets that differ in a RowSample.
// So memory does not depend on the size of the table, and neither end has to sort. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace steno::migrate {

struct TableLayout {
  struct Column {
    std::string name;
    bool is_key = false;
    bool recomputed = false;  // each end generates its own values
  };
  std::vector<Column> columns;
  // Without a key, all copied columns are marked as the key.
  bool has_key = false;
};

class TableDigest {
 public:
  // `layout` outlives it.
  explicit TableDigest(const TableLayout* layout);
  void Add(std::string_view line);

  int64_t rows() const { return rows_; }
  uint64_t checksum() const { return checksum_; }

  struct Difference {
    bool in_copied_columns = false;  // otherwise, only recomputed columns differ
    std::vector<bool> buckets;       // those to sample
    bool is_complete = true;         // these are all that differ
  };
  // Chooses buckets with about `rows_max` rows at most.
  Difference Compare(const TableDigest& other, int64_t rows_max) const;

 private:
  struct Bucket {
    int64_t rows = 0;
    uint64_t copied = 0;
    uint64_t whole = 0;
  };

  const TableLayout& layout_;
  const bool has_recomputed_;
  std::vector<Bucket> buckets_;
  int64_t rows_ = 0;
  uint64_t checksum_ = 0;
};

class RowSample {
 public:
  // The arguments outlive it.
  RowSample(const TableLayout* layout, const TableDigest::Difference* difference)
      : layout_(*layout), difference_(*difference) {}
  void Add(std::string_view line);

  // Returns a line for each column that differs, and for rows that one end lacks, with the first
  // key. This is the sample of the source.
  std::vector<std::string> Describe(const RowSample& target) const;

 private:
  // The values of the key, of which long ones are cut, and its hash.
  using Key = std::pair<std::vector<std::string>, uint64_t>;
  struct Entry {
    int64_t rows = 0;
    std::vector<uint64_t> sums;  // for each column
  };
  bool IsJudged(size_t column) const;
  uint64_t SumOf(size_t column) const;
  int64_t CountRows() const;

  const TableLayout& layout_;
  const TableDigest::Difference& difference_;
  std::map<Key, Entry> entries_;
};

}  // namespace steno::migrate
