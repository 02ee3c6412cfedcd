// JoinTable: the rows of one side of a join, by the values of their keys; and JoinProbe, which
// joins batches of the other side with it. Internal to this directory. Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sql/exec/buffers/key_values.h"
#include "sql/exec/buffers/packed_rows.h"
#include "sql/exec/charges.h"
#include "sql/exec/operators.h"
#include "sql/exec/row_sieve.h"
#include "sql/expr/array_lookups.h"

namespace steno::sql {

// The values of a join's keys for the rows of a batch. The lists of both sides have the same kinds
// of values.
class BatchKeys {
 public:
  // Both outlive it.
  BatchKeys(const ExprList& exprs, EvalContext* context) : exprs_(exprs), context_(*context) {}

  // REQUIRES: `batch` outlives the use of the keys. Where a row's keys cannot be computed, those of
  // the rows before it are there: they may be all that is wanted.
  void Evaluate(const Batch& batch);
  size_t rows() const { return hashes_.size(); }
  // Why there are no more rows.
  const SqlError& error() const { return *error_; }

  size_t size() const { return columns_.size(); }
  const Datum& Get(size_t key, size_t row) const { return columns_[key]->Get(row); }
  // False if one is NULL, which matches nothing.
  bool usable(size_t row) const { return usable_[row]; }
  size_t hash(size_t row) const { return hashes_[row]; }
  // Returns the size of the long values among the keys that are not columns.
  int64_t ComputedBytes() const;

 private:
  SqlStatus EvaluateColumns(const Batch& batch);
  void EvaluateRows(const Batch& batch);

  const ExprList& exprs_;
  EvalContext& context_;
  std::vector<Column> computed_;
  std::vector<const Column*> columns_;
  std::vector<bool> usable_;
  std::vector<size_t> hashes_;
  std::optional<SqlError> error_;
};

// What a row's keys hash to, one after the other.
inline size_t HashNextKey(size_t before, TypeId type, const Datum& value) {
  return absl::HashOf(before, HashKeyValue(type, value));
}

class JoinTable {
 public:
  static constexpr uint32_t kNone = UINT32_MAX;

  // `keys`: over the rows' slots; outlive it. `node`: see Charges.
  JoinTable(const ExprList& keys, size_t width, ExecContext* context,
            const PhysicalNode* node = nullptr);

  // True: the rows have to go to disk, as Charges::AddOrSpill says. They are in the table all the
  // same. `may_spill` false: 53200 instead.
  SqlResult<bool> Add(const Batch& batch, bool may_spill);
  // Makes the entries ready to be found. REQUIRES: nothing is added after it. `scattered`: equal
  // ones come in no order, so that who looks for any that passes a condition finds one soon,
  // whether these were added first or last.
  void Seal(bool scattered = false);
  void Clear();
  // Returns the keys of the batch that was added last.
  const BatchKeys& keys() const { return keys_; }

  size_t size() const { return rows_.size(); }
  // The row's values, and behind them those of its keys that are not among them.
  std::span<const Datum> row(size_t entry) const { return rows_[entry]; }
  int64_t bytes() const { return rows_.bytes(); }
  const Datum& first_key(size_t entry) const { return rows_[entry][key_slots_[0]]; }
  size_t hash(size_t entry) const { return hashes_[entry]; }
  bool matched(size_t entry) const { return matched_[entry]; }
  void SetMatched(size_t entry) { matched_[entry] = true; }

  // The entries whose keys may be these, in the order of Add; kNone: no more.
  uint32_t First(size_t hash) const {
    return heads_.empty() ? kNone : heads_[hash & (heads_.size() - 1)];
  }
  uint32_t Next(uint32_t entry) const { return next_[entry]; }
  bool HasKeys(uint32_t entry, const BatchKeys& keys, size_t row) const {
    return hashes_[entry] == keys.hash(row) && HasValues(entry, keys, row);
  }
  bool HasHash(size_t hash) const;
  // The first entry with these keys.
  uint32_t Find(const BatchKeys& keys, size_t row) const;

 private:
  bool HasValues(uint32_t entry, const BatchKeys& keys, size_t row) const;

  BatchKeys keys_;
  std::vector<size_t> key_slots_;  // of rows_
  std::vector<TypeId> key_types_;
  std::vector<size_t> computed_;  // keys that rows do not have
  PackedRows rows_;
  std::vector<size_t> hashes_;
  std::vector<bool> usable_;
  std::vector<bool> matched_;
  std::vector<uint32_t> next_;
  std::vector<uint32_t> heads_;  // a power of two, or none
  Charges charges_;
  int64_t charged_bytes_ = 0;
};

// Refuses rows that match nothing in a table, as long as these are many.
class JoinSieve final : public RowSieve {
 public:
  // `table` outlives it.
  explicit JoinSieve(const JoinTable* table) : table_(*table) {}
  // False where the keys are not all columns. REQUIRES: the table is sealed.
  bool Use(const ExprList& keys);

  std::span<const size_t> slots() const override { return slots_; }
  void Sift(const Batch& batch, std::vector<uint32_t>* rows) const override;
  std::optional<std::vector<Datum>> Values(size_t most) const override;

 private:
  const JoinTable& table_;
  std::vector<size_t> slots_;
  std::vector<TypeId> types_;
  // What it has looked at, and refused of it.
  mutable size_t seen_ = 0;
  mutable size_t refused_ = 0;
};

// For a right side that is joined in chunks, with a pass over the left side for each.
struct JoinPasses {
  std::vector<bool> matched;  // for each left row, in any pass so far
  size_t batch_begin = 0;     // where the rows of the current left batch are in `matched`
  bool is_last = false;
};

// Joins the rows of batches with those of a table, in their order. It keeps its place among the
// matches of a row, so that it can stop where enough rows have gathered.
class JoinProbe {
 public:
  // `residual`: over left ++ right; null: none. `node`: whose rows it gives. All outlive it.
  JoinProbe(JoinType type, const ExprList& left_keys, const Expr* residual,
            const PhysicalNode& node, size_t right_width, JoinTable* table, ExecContext* context);

  bool busy() const { return left_ != nullptr; }
  // Rows of `left` from `begin` on come next; it has to stay until busy() ends.
  void Start(const Batch* left, size_t begin = 0);
  // Joins some of them. `out` gets at most kBatchRows rows; none where many pairs gave none.
  // REQUIRES: busy().
  SqlStatus Continue(Batch* out);
  // Returns the row of the left batch that a row of the last output came from.
  size_t LeftRowOf(size_t row) const { return given_[row].left; }
  const BatchKeys& keys() const { return keys_; }
  // Null: the table has all right rows.
  void set_passes(JoinPasses* passes) { passes_ = passes; }

 private:
  // A left row with an entry, with NULLs, or alone; kEnd: it has no more entries.
  static constexpr uint32_t kNulls = JoinTable::kNone;
  static constexpr uint32_t kEnd = kNulls - 1;
  struct Pair {
    uint32_t left;
    uint32_t entry;
  };
  bool one_sided() const { return type_ == JoinType::kSemi || type_ == JoinType::kAnti; }
  SqlStatus FindPairs();
  // The same of inner joins that have no residual.
  void FindMatches();
  void EndRow(uint32_t row);
  // Keeps the pairs that the residual lets through, and decides about the rows that have ended.
  SqlStatus FilterPairs();
  SqlResult<std::vector<bool>> AskResidual();
  void Match(const Pair& pair);
  // `for_residual`: both sides, whatever the reader looks at.
  Batch Gather(const std::vector<Pair>& pairs, bool for_residual) const;
  void GatherColumn(const std::vector<Pair>& pairs, size_t slot, Column* out) const;

  const JoinType type_;
  BatchKeys keys_;
  const Expr* const residual_;
  const PhysicalNode& node_;
  const size_t right_width_;
  JoinTable& table_;
  ExecContext& context_;
  ArrayLookups lookups_;
  JoinPasses* passes_ = nullptr;

  const Batch* left_ = nullptr;
  size_t row_ = 0;        // of left_
  size_t pairs_max_ = 0;  // of a step
  bool in_row_ = false;
  uint32_t next_ = JoinTable::kNone;
  bool matched_ = false;
  std::vector<Pair> pairs_;
  std::vector<Pair> given_;
};

// Adds what a left row without match gives: itself, itself with NULLs, or nothing.
void PushUnmatched(JoinType type, Row left, size_t right_width, RowQueue* out);

}  // namespace steno::sql
