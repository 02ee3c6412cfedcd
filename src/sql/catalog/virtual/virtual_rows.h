// VirtualRows: the rows of a virtual table, kept by column so that many scans can use them, with an
// index for each column that is looked up. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "sql/catalog/virtual/virtual_table.h"

namespace steno::sql {

class VirtualRows {
 public:
  // Fills the table. If its rows depend on the snapshot alone, sessions share the result.
  static std::shared_ptr<const VirtualRows> Of(const VirtualTable& table,
                                               const VirtualContext& context);

  VirtualRows(const VirtualTable& table, std::vector<Row> rows);

  size_t size() const { return size_; }
  int64_t bytes() const;
  const Datum& Get(size_t column, size_t row) const { return columns_[column].Get(row); }

  // Whether a value of one of these types equals one of the other only if their Datums are equal.
  static bool CanLookUp(TypeId column, TypeId value);
  // Returns the rows that may have the value in that column, in order. REQUIRES: CanLookUp.
  std::vector<uint32_t> LookUp(size_t column, const Datum& value) const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  using Index = std::vector<std::pair<uint64_t, uint32_t>>;  // hash and row, sorted

  const size_t size_;
  std::vector<Column> columns_;
  mutable absl::Mutex mu_;
  mutable std::map<size_t, Index> indexes_ ABSL_GUARDED_BY(mu_);  // by column
};

}  // namespace steno::sql
