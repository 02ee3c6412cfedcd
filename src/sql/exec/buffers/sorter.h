// Sorter: rows in an order, in memory as long as there is some, else in sorted runs on disk that
// are merged. Equal rows keep the order in which they came. Internal to this directory.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "sql/exec/buffers/packed_rows.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/charges.h"
#include "sql/exec/row_sieve.h"

namespace steno::sql {

// How rows compare by some keys.
class RowOrder {
 public:
  // `types`: of the rows.
  RowOrder(std::vector<SortKey> keys, const std::vector<Type>& types);

  // `a` and `b` give the value in a slot.
  template <typename A, typename B>
  int Compare(const A& a, const B& b) const {
    for (size_t i = 0; i < keys_.size(); ++i) {
      const auto slot = static_cast<size_t>(keys_[i].slot);
      const int order = CompareKey(i, a(slot), b(slot));
      if (order != 0) return order;
    }
    return 0;
  }
  // A number that is no greater for a row that comes no later: most rows differ in it.
  template <typename Row>
  uint64_t PrefixOf(const Row& row) const {
    if (keys_.empty()) return 0;
    return has_two_ ? PrefixOfTwo(row(slots_[0]), row(slots_[1])) : PrefixOfFirst(row(slots_[0]));
  }
  // Where the keys are.
  std::span<const size_t> slots() const { return slots_; }

 private:
  int CompareKey(size_t key, const Datum& a, const Datum& b) const;
  uint64_t PrefixOfFirst(const Datum& value) const;
  uint64_t PrefixOfTwo(const Datum& first, const Datum& second) const;

  const std::vector<SortKey> keys_;
  std::vector<size_t> slots_;
  std::vector<TypeId> types_;
  bool has_two_ = false;  // the prefix has room for the second key
};

// Where the first rows alone are wanted it refuses those that come too late.
class Sorter final : public RowSieve {
 public:
  static constexpr int64_t kAll = std::numeric_limits<int64_t>::max();

  // `types`: of the rows; outlive it. `node`: who sorts.
  Sorter(std::vector<SortKey> keys, const std::vector<Type>& types, const PhysicalNode& node,
         ExecContext* context);

  // Only so many of the first rows are wanted; before the first row.
  void KeepFirst(int64_t rows) { keep_ = rows; }
  // Moves rows out of the batch.
  SqlStatus Add(Batch* batch, size_t begin, size_t end);
  SqlStatus AddRow(std::span<const Datum> row);
  // Ends the rows, and does a small part of the work of Sort. Returns whether another call would.
  bool SortSome();
  // Ends the rows; Next gives them from now on.
  SqlStatus Sort();
  SqlResult<bool> Next(Batch* out);
  // To begin anew.
  void Clear();

  bool empty() const { return rows_.empty() && runs_.empty(); }

  std::span<const size_t> slots() const override { return order_.slots(); }
  void Sift(const Batch& batch, std::vector<uint32_t>* rows) const override;

 private:
  // A sorted run that is read.
  struct Reader {
    const SpilledBatches* run = nullptr;
    size_t next_batch = 0;
    Batch batch;
    size_t row = 0;
  };
  struct Item {
    uint64_t prefix;
    uint32_t row;
  };

  int64_t bytes() const;
  SqlStatus Added();
  SqlStatus Charge();
  void ListItems();
  bool IsBefore(const Item& a, const Item& b) const;
  void SortRows();
  bool IsMany() const;
  void Trim();
  // Behind as many rows as are wanted. REQUIRES: trimmed_.
  bool ComesTooLate(const Batch& batch, size_t row) const;
  // Returns the end of the items from `begin` on that make a batch of about `bytes`.
  size_t EndOfRows(size_t begin, size_t end, int64_t bytes) const;
  Batch TakeRows(size_t begin, size_t end);
  SqlStatus SpillRun();
  SqlStatus OpenRuns(size_t begin, size_t end);
  // False: the reader's run has ended.
  SqlResult<bool> Advance(Reader* reader) const;
  SqlResult<bool> Merge(Batch* out);
  SqlStatus MergeRuns();
  bool ComesLater(size_t a, size_t b) const;

  const std::vector<Type>& types_;
  const PhysicalNode& node_;
  ExecContext* const context_;
  const RowOrder order_;
  int64_t keep_ = kAll;
  PackedRows rows_;
  std::vector<Item> items_;  // the rows, in order
  // After SortSome: the parts of items_ that have the right items, but not yet in order.
  std::optional<std::vector<std::span<Item>>> unsorted_;
  size_t next_ = 0;       // of items_
  bool trimmed_ = false;  // items_ has the best rows so far, the last of which bounds new ones
  Charges charges_;
  int64_t charged_bytes_ = 0;
  std::vector<std::unique_ptr<SpilledBatches>> runs_;
  int64_t row_bytes_ = 1;  // the highest average of a run
  std::vector<Reader> readers_;
  std::vector<size_t> heap_;  // of readers_: the one whose row comes next is first
};

}  // namespace steno::sql
