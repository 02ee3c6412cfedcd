#include "sql/exec/buffers/group_table.h"

#include <utility>

#include "sql/exec/buffers/key_values.h"

namespace steno::sql {

size_t GroupTable::Hash(const Columns& columns, size_t row) const {
  if (columns.size() == 1) return HashKeyValue(types_[0], columns[0]->Get(row));
  size_t hash = 0;
  for (size_t i = 0; i < columns.size(); ++i) {
    hash = absl::HashOf(hash, HashKeyValue(types_[i], columns[i]->Get(row)));
  }
  return hash;
}

bool GroupTable::Has(uint32_t group, const Columns& columns, size_t row) const {
  const std::span<const Datum> key = keys_[group];
  for (size_t i = 0; i < columns.size(); ++i) {
    if (CompareKeyValues(types_[i], key[i], columns[i]->Get(row)) != 0) return false;
  }
  return true;
}

uint32_t GroupTable::Find(const Columns& columns, size_t row, size_t hash) const {
  if (heads_.empty()) return kNone;
  uint32_t group = heads_[hash & (heads_.size() - 1)];
  while (group != kNone && (hashes_[group] != hash || !Has(group, columns, row))) {
    group = next_[group];
  }
  return group;
}

uint32_t GroupTable::Add(const Columns& columns, size_t row, size_t hash) {
  constexpr size_t kHeadsMin = 16;
  const auto group = static_cast<uint32_t>(keys_.size());
  keys_.BeginRow();
  for (const Column* column : columns) keys_.Append(column->Get(row));
  hashes_.push_back(hash);
  next_.push_back(kNone);
  if (keys_.size() <= heads_.size()) {
    Link(group);
    return group;
  }
  heads_.assign(std::max(kHeadsMin, heads_.size() * 2), kNone);
  for (uint32_t i = 0; i <= group; ++i) Link(i);
  return group;
}

void GroupTable::Link(uint32_t group) {
  uint32_t& head = heads_[hashes_[group] & (heads_.size() - 1)];
  next_[group] = std::exchange(head, group);
}

void GroupTable::KeepLast() {
  PackedRows last(types_.size());
  last.BeginRow();
  for (Datum& value : keys_.At(keys_.size() - 1)) last.Append(std::move(value));
  const size_t hash = hashes_.back();
  Clear();
  keys_ = std::move(last);
  hashes_.push_back(hash);
  next_.push_back(kNone);
  heads_.assign(1, 0);
}

void GroupTable::Clear() {
  keys_.Clear();
  hashes_.clear();
  next_.clear();
  heads_.clear();
}

}  // namespace steno::sql
