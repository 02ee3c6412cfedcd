// GroupTable: numbers combinations of values in the order in which they first come; NULLs are equal
// to each other. Internal to this directory. Thread-compatible.
#pragma once

#include <cstdint>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "sql/exec/buffers/packed_rows.h"
#include "sql/types/batch.h"

namespace steno::sql {

class GroupTable {
 public:
  static constexpr uint32_t kNone = UINT32_MAX;
  // The columns that rows are grouped by.
  using Columns = absl::InlinedVector<const Column*, 4>;

  explicit GroupTable(std::vector<TypeId> types) : types_(std::move(types)), keys_(types_.size()) {}

  size_t size() const { return keys_.size(); }
  std::span<const Datum> key(size_t group) const { return keys_[group]; }
  size_t hash(size_t group) const { return hashes_[group]; }

  size_t Hash(const Columns& columns, size_t row) const;
  // The group of the row's values; kNone: there is none.
  uint32_t Find(const Columns& columns, size_t row, size_t hash) const;
  // Whether it is that group.
  bool Has(uint32_t group, const Columns& columns, size_t row) const;
  // Adds a group; gives its number. REQUIRES: there is none.
  uint32_t Add(const Columns& columns, size_t row, size_t hash);
  // What the keys and the table take up.
  int64_t bytes() const { return keys_.bytes() + static_cast<int64_t>(size()) * kEntryBytes; }
  // Keeps the last group alone, which is number 0 then.
  void KeepLast();
  void Clear();

 private:
  static constexpr auto kEntryBytes = static_cast<int64_t>(sizeof(size_t) + 3 * sizeof(uint32_t));
  void Link(uint32_t group);

  const std::vector<TypeId> types_;
  PackedRows keys_;
  std::vector<size_t> hashes_;
  std::vector<uint32_t> next_;
  std::vector<uint32_t> heads_;  // a power of two, or none
};

}  // namespace steno::sql
