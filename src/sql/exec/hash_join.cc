// HashJoin: the right input in a table by its keys, the left input probes it. Where there is no
// memory for the table, both inputs go to disk, dealt out by the hash of their keys, and are joined
// part by part. A part that one key dominates is joined in chunks of its right rows. If the order
// of the left rows matters, they go to disk with their numbers, and the result is sorted by these.
#include <algorithm>
#include <memory>
#include <utility>

#include "sql/exec/batch_size.h"
#include "sql/exec/buffers/join_table.h"
#include "sql/exec/buffers/numbered_rows.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/sliced_input.h"

namespace steno::sql {
namespace {

// One side of the join, in batches whose computed keys fit in memory.
class JoinSide {
 public:
  JoinSide(RowsToRead rows, const ExprList& keys)
      : rows_(std::move(rows)), has_wide_keys_(std::ranges::any_of(keys, ComputesWideValue)) {}

  Task<SqlResult<bool>> Next(Batch* out) {
    return has_wide_keys_ ? NextSlice(out) : rows_.Next(out);
  }
  // Takes the keys of the last batch.
  void Note(const BatchKeys& keys) {
    if (has_wide_keys_) sizer_.Note(keys.rows(), keys.ComputedBytes());
  }
  // REQUIRES: all rows were read, from disk.
  void Rewind() { rows_.Rewind(); }

 private:
  Task<SqlResult<bool>> NextSlice(Batch* out) {
    if (next_ == batch_.rows()) {
      SqlResult<bool> more = co_await rows_.Next(out);
      if (!more.has_value() || !*more || out->rows() <= sizer_.rows()) co_return more;
      batch_ = std::exchange(*out, Batch());
      next_ = 0;
    }
    *out = Slice(batch_, next_, std::min(next_ + sizer_.rows(), batch_.rows()));
    next_ += out->rows();
    co_return true;
  }

  RowsToRead rows_;
  bool has_wide_keys_;
  BatchSizer sizer_;
  Batch batch_;
  size_t next_ = 0;  // of batch_
};

class HashJoinCursor : public Cursor {
 public:
  HashJoinCursor(const HashJoinNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        left_input_(OpenNode(*node.inputs[0], context)),
        right_input_(OpenNode(*node.inputs[1], context)),
        left_(RowsToRead(left_input_.get()), node.left_keys),
        right_(RowsToRead(right_input_.get()), node.right_keys),
        table_(node.right_keys, node.inputs[1]->types.size(), context, &node),
        sieve_(&table_),
        probe_(node.type, node.left_keys, node.residual.get(), node, node.inputs[1]->types.size(),
               &table_, context) {}

  void Want(int64_t rows) override {
    if (node_.keeps_order) want_.Set(rows);
  }
  void Close() override { left_input_->Close(); }

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(built_, true)) {
      SqlStatus built = co_await Build();
      CO_RETURN_IF_ERROR(built);
    }
    for (;;) {
      if (context_->low_priority) co_await context_->host->Pace();
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (probe_.busy()) {
        CO_RETURN_IF_ERROR(probe_.Continue(out));
        if (numbered_ == nullptr && !out->empty()) co_return true;
        CO_RETURN_IF_ERROR(KeepNumbered(*out));
        continue;
      }
      if (left_done_) {
        *out = UnmatchedRight();
        if (numbered_ == nullptr && !out->empty()) co_return true;
        CO_RETURN_IF_ERROR(KeepNumbered(*out));
        if (!out->empty()) continue;
        if (!NextPart()) break;
        SqlStatus built = co_await Build();
        CO_RETURN_IF_ERROR(built);
        continue;
      }
      left_input_->Want(want_.Next());
      SqlResult<bool> more = co_await left_.Next(&batch_);
      CO_RETURN_IF_ERROR(more);
      left_done_ = !*more;
      if (*more) StartProbe();
    }
    if (numbered_ == nullptr) co_return false;
    table_.Clear();
    co_return numbered_->Next(out);
  }

 private:
  // What is on disk of both sides, for some of the keys.
  struct Part {
    std::unique_ptr<SpilledBatches> left;
    std::unique_ptr<SpilledBatches> right;
    int level = 0;
  };

  void StartProbe() {
    if (numbered_ != nullptr) numbers_ = NumberedRows::TakeNumbers(&batch_);
    if (passes_ != nullptr) {
      passes_->batch_begin = std::exchange(left_rows_, left_rows_ + batch_.rows());
      passes_->matched.resize(std::max(passes_->matched.size(), left_rows_));
    }
    probe_.Start(&batch_);
    left_.Note(probe_.keys());
  }

  // Right rows without a match come last.
  SqlStatus KeepNumbered(const Batch& joined) {
    for (size_t i = 0; i < joined.rows(); ++i) {
      const int64_t number = left_done_ ? INT64_MAX : numbers_.Get(probe_.LeftRowOf(i)).as_int();
      RETURN_IF_ERROR(numbered_->Add(joined.GetRow(i), number));
    }
    return {};
  }

  // Returns whether partitioning the rows of a full table is likely to make smaller parts.
  bool CanPartition() const {
    if (level_ == 0) return true;
    if (level_ == Partitions::kLevelsMax || passes_ != nullptr) return false;
    const size_t sample = table_.hash(table_.size() / 2);
    size_t same = 0;
    for (size_t i = 0; i < table_.size(); ++i) same += table_.hash(i) == sample ? 1 : 0;
    return 2 * same <= table_.size();
  }

  // Fills the table with the current right side or its next chunk, or deals both sides out.
  Task<SqlStatus> Build() {
    Batch batch;
    for (;;) {
      if (context_->low_priority) co_await context_->host->Pace();
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<bool> more = co_await right_.Next(&batch);
      CO_RETURN_IF_ERROR(more);
      if (passes_ != nullptr) passes_->is_last = !*more;
      if (!*more) break;
      CO_ASSIGN_OR_RETURN(const bool full, table_.Add(batch, /*may_spill=*/true));
      right_.Note(table_.keys());
      if (!full) continue;
      if (!CanPartition()) {
        if (passes_ == nullptr) passes_ = std::make_unique<JoinPasses>();
        break;
      }
      SqlStatus dealt = co_await DealOut();
      CO_RETURN_IF_ERROR(dealt);
      left_done_ = true;
      co_return SqlStatus();
    }
    probe_.set_passes(passes_.get());
    const bool looks_for_any = node_.type == JoinType::kSemi || node_.type == JoinType::kAnti;
    table_.Seal(/*scattered=*/looks_for_any && node_.residual != nullptr);
    const bool drops = node_.type == JoinType::kInner || node_.type == JoinType::kSemi ||
                       node_.type == JoinType::kRight;
    if (drops && level_ == 0 && sieve_.Use(node_.left_keys)) left_input_->Sift(&sieve_);
    co_return SqlStatus();
  }

  Task<SqlStatus> DealOut() {
    const size_t right_width = node_.inputs[1]->types.size();
    Partitions right(level_, node_.inputs[1]->types, node_, context_);
    for (size_t i = 0; i < table_.size(); ++i) {
      CO_RETURN_IF_ERROR(right.Add(table_.row(i).first(right_width), table_.hash(i)));
    }
    table_.Clear();
    SqlStatus dealt = co_await DealOutRows(&right_, node_.right_keys, &right);
    CO_RETURN_IF_ERROR(dealt);
    if (node_.keeps_order && level_ == 0)
      numbered_ = std::make_unique<NumberedRows>(node_, context_);
    const std::vector<Type>& types = node_.inputs[0]->types;
    Partitions left(level_, node_.keeps_order ? NumberedRows::WithNumber(types) : types, node_,
                    context_);
    dealt = co_await DealOutRows(&left_, node_.left_keys, &left);
    CO_RETURN_IF_ERROR(dealt);
    CO_ASSIGN_OR_RETURN(auto left_parts, left.Finish());
    CO_ASSIGN_OR_RETURN(auto right_parts, right.Finish());
    for (size_t i = 0; i < left_parts.size(); ++i) {
      if (left_parts[i] == nullptr && right_parts[i] == nullptr) continue;
      parts_.push_back({std::move(left_parts[i]), std::move(right_parts[i]), level_ + 1});
    }
    co_return SqlStatus();
  }

  Task<SqlStatus> DealOutRows(JoinSide* rows, const ExprList& exprs, Partitions* out) {
    BatchKeys keys(exprs, context_->eval);
    for (;;) {
      Batch batch;
      if (context_->low_priority) co_await context_->host->Pace();
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<bool> more = co_await rows->Next(&batch);
      CO_RETURN_IF_ERROR(more);
      if (!*more) co_return SqlStatus();
      if (node_.keeps_order && level_ == 0 && rows == &left_) numbered_->AddNumbers(&batch);
      keys.Evaluate(batch);
      rows->Note(keys);
      if (keys.rows() < batch.rows()) co_return keys.error();
      for (size_t i = 0; i < batch.rows(); ++i) {
        CO_RETURN_IF_ERROR(out->Add(batch, i, keys.hash(i)));
      }
    }
  }

  // Moves on to the next pass of this part, or else to the next part.
  bool NextPart() {
    if (passes_ != nullptr && !passes_->is_last) {
      left_.Rewind();
    } else {
      if (parts_.empty()) return false;
      Part part = std::move(parts_.back());
      parts_.pop_back();
      left_ = JoinSide(RowsToRead(std::move(part.left)), node_.left_keys);
      right_ = JoinSide(RowsToRead(std::move(part.right)), node_.right_keys);
      level_ = part.level;
      passes_ = nullptr;
    }
    left_rows_ = 0;
    left_done_ = false;
    next_right_ = 0;
    table_.Clear();
    return true;
  }

  // The next rows of the table that nothing on the left matches, where the join gives them.
  Batch UnmatchedRight() {
    const bool wanted = node_.type == JoinType::kRight || node_.type == JoinType::kFull;
    Batch out(node_.types);
    const size_t left_width = node_.inputs[0]->types.size();
    const size_t most = RowsPerBatch(table_.size(), table_.bytes());
    size_t rows = 0;
    for (; wanted && next_right_ < table_.size() && rows < most; ++next_right_) {
      if (table_.matched(next_right_)) continue;
      ++rows;
      const std::span<const Datum> row = table_.row(next_right_);
      for (size_t c = 0; c < node_.types.size(); ++c) {
        out.mutable_column(c).Append(c < left_width ? Datum() : row[c - left_width]);
      }
    }
    out.SetRows(rows);
    return out;
  }

  const HashJoinNode& node_;
  ExecContext* const context_;
  const CursorPtr left_input_;
  const CursorPtr right_input_;
  GrowingWant want_;  // of the left side
  JoinSide left_;
  JoinSide right_;
  int level_ = 0;  // how often these rows were dealt out
  std::vector<Part> parts_;
  bool built_ = false;
  bool left_done_ = false;
  Batch batch_;
  JoinTable table_;
  JoinSieve sieve_;  // of the left input
  JoinProbe probe_;
  size_t next_right_ = 0;                   // of table_, once the left side has ended
  std::unique_ptr<JoinPasses> passes_;      // null: the table has all right rows of the part
  size_t left_rows_ = 0;                    // that this pass has read
  std::unique_ptr<NumberedRows> numbered_;  // the result, if it has to be sorted
  Column numbers_;                          // of the rows of batch_
};

}  // namespace

CursorPtr MakeHashJoin(const HashJoinNode& node, ExecContext* context) {
  return std::make_unique<HashJoinCursor>(node, context);
}

}  // namespace steno::sql
