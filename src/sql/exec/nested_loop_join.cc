// NestedLoopJoin: every pair of rows, for conditions without equal keys, in left input order.
//
// If the right rows spill, one pass over them finds the matches of a block of left rows. Then only
// the matching rows are read again.
#include <utility>

#include "sql/exec/buffers/join_table.h"
#include "sql/exec/buffers/kept_rows.h"
#include "sql/exec/operators.h"

namespace steno::sql {
namespace {

class NestedLoopJoinCursor : public Cursor {
 public:
  NestedLoopJoinCursor(const NestedLoopJoinNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        left_(OpenNode(*node.inputs[0], context)),
        right_(OpenNode(*node.inputs[1], context)),
        left_width_(node.inputs[0]->types.size()),
        right_width_(node.inputs[1]->types.size()),
        queue_(&node.types),
        charges_(context),
        block_charges_(context) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(opened_, true)) CO_RETURN_IF_ERROR(co_await ReadRight());
    while (queue_.empty()) {
      if (block_full_ || (left_done_ && !block_.empty())) {
        CO_RETURN_IF_ERROR(JoinSome());
        if (context_->low_priority) co_await context_->host->Pace();
      } else if (left_done_) {
        CO_RETURN_IF_ERROR(EmitUnmatchedRight());
        break;
      } else if (next_ < batch_.rows()) {
        AddToBlock(batch_.GetRow(next_++));
      } else {
        CO_ASSIGN_OR_RETURN(const bool more, co_await left_->Next(&batch_));
        next_ = 0;
        left_done_ = !more;
      }
    }
    co_return queue_.Pop(out);
  }

 private:
  // Pairs to look at between two questions whether the statement is cancelled.
  static constexpr size_t kPairsPerStep = 4096;

  bool one_sided() const { return node_.type == JoinType::kSemi || node_.type == JoinType::kAnti; }
  bool uses_blocks() const { return right_rows_.has_spilled() && node_.condition != nullptr; }

  Task<SqlStatus> ReadRight() {
    for (Batch batch;;) {
      CO_ASSIGN_OR_RETURN(const bool more, co_await right_->Next(&batch));
      if (!more) break;
      for (size_t i = 0; i < batch.rows(); ++i) {
        CO_RETURN_IF_ERROR(right_rows_.Add(batch.GetRow(i), *context_, &charges_));
      }
    }
    right_matched_.assign(right_rows_.size(), false);
    co_return right_rows_.has_spilled() ? KeepReadColumns() : SqlStatus();
  }

  // Columns that only the condition needs are not worth reading again for each match.
  SqlStatus KeepReadColumns() {
    std::vector<size_t> unread;
    for (size_t c = left_width_; c < node_.unread.size(); ++c) {
      if (node_.unread[c]) unread.push_back(c - left_width_);
    }
    for (size_t i = 0; !unread.empty() && i < right_rows_.size(); ++i) {
      RETURN_IF_ERROR(CheckCancel(*context_));
      ASSIGN_OR_RETURN(const Row* const right, right_rows_.Peek(i));
      Row row = *right;
      for (const size_t c : unread) row[c] = Datum();
      RETURN_IF_ERROR(read_columns_.Add(std::move(row), *context_, &charges_));
    }
    return {};
  }

  SqlResult<const Row*> RightForOutput(size_t row) const {
    return (read_columns_.size() > 0 ? read_columns_ : right_rows_).Peek(row);
  }

  void AddToBlock(Row left) {
    block_.push_back(std::move(left));
    block_full_ = true;
    if (!uses_blocks()) return;
    const int64_t bytes = BytesOf(block_.back()) + (std::ssize(right_rows_) / 8);
    block_bytes_ += bytes;
    block_full_ = !block_charges_.AddBeyond(bytes).has_value() ||
                  block_.size() == block_rows_max_ || block_bytes_ >= SpillBlockBytes(*context_);
  }

  void EndBlock() {
    constexpr size_t kGrowth = 8;
    if (uses_blocks()) {
      block_rows_max_ = kGrowth * block_.size();
      block_charges_.GiveBack(std::exchange(block_bytes_, 0));
      matches_.clear();
    }
    block_.clear();
    block_full_ = false;
    left_row_ = 0;
  }

  SqlResult<bool> Passes(const Row& joined) const {
    ASSIGN_OR_RETURN(const Datum passes, EvaluateOn(*node_.condition, joined, *context_->eval));
    return !passes.is_null() && passes.as_bool();
  }

  SqlStatus MatchBlock() {
    matches_.assign(block_.size() * right_rows_.size(), false);
    std::vector<bool> decided(block_.size());
    size_t undecided = block_.size();
    for (size_t r = 0; r < right_rows_.size() && undecided > 0; ++r) {
      ASSIGN_OR_RETURN(const Row* const right, right_rows_.Peek(r));
      for (size_t l = 0; l < block_.size(); ++l) {
        if (l % kPairsPerStep == 0) RETURN_IF_ERROR(CheckCancel(*context_));
        if (decided[l]) continue;
        ASSIGN_OR_RETURN(const bool passes, Passes(Concat(block_[l], *right)));
        matches_[(l * right_rows_.size()) + r] = passes;
        decided[l] = passes && one_sided();
        if (decided[l]) --undecided;
      }
    }
    return {};
  }

  // Continues with the current left row, until its end or until a batch is full.
  SqlStatus JoinSome() {
    RETURN_IF_ERROR(CheckCancel(*context_));
    const bool is_known = uses_blocks();
    if (is_known && matches_.empty()) RETURN_IF_ERROR(MatchBlock());
    Row& left = block_[left_row_];
    for (const size_t rows = right_rows_.size(); right_row_ < rows;) {
      const size_t r = right_row_++;
      if (right_row_ % kPairsPerStep == 0) RETURN_IF_ERROR(CheckCancel(*context_));
      if (is_known && !matches_[(left_row_ * rows) + r]) continue;
      ASSIGN_OR_RETURN(const Row* const right, RightForOutput(r));
      Row joined = Concat(left, *right);
      if (!is_known && node_.condition != nullptr) {
        ASSIGN_OR_RETURN(const bool passes, Passes(joined));
        if (!passes) continue;
      }
      matched_ = true;
      right_matched_[r] = true;
      if (one_sided()) break;
      queue_.Push(std::move(joined));
      if (queue_.full()) return {};
    }
    if (!std::exchange(matched_, false)) {
      PushUnmatched(node_.type, std::move(left), right_width_, &queue_);
    } else if (node_.type == JoinType::kSemi) {
      queue_.Push(std::move(left));
    }
    right_row_ = 0;
    if (++left_row_ == block_.size()) EndBlock();
    return {};
  }

  SqlStatus EmitUnmatchedRight() {
    if (node_.type != JoinType::kRight && node_.type != JoinType::kFull) return {};
    for (; right_row_ < right_rows_.size() && !queue_.full(); ++right_row_) {
      if (right_matched_[right_row_]) continue;
      ASSIGN_OR_RETURN(const Row* const right, RightForOutput(right_row_));
      queue_.Push(Concat(NullRow(left_width_), *right));
    }
    return CheckCancel(*context_);
  }

  const NestedLoopJoinNode& node_;
  ExecContext* const context_;
  const CursorPtr left_;
  const CursorPtr right_;
  const size_t left_width_;
  const size_t right_width_;
  RowQueue queue_;
  bool opened_ = false;
  bool left_done_ = false;
  Batch batch_;
  size_t next_ = 0;
  KeptRows right_rows_;
  KeptRows read_columns_;  // of each right row, or empty
  std::vector<bool> right_matched_;
  Charges charges_;

  std::vector<Row> block_;  // of left rows; just one unless uses_blocks()
  bool block_full_ = false;
  size_t block_rows_max_ = 4;  // small at first, since the reader may want few rows
  int64_t block_bytes_ = 0;
  Charges block_charges_;
  std::vector<bool> matches_;  // for each row of the block, a bit for each right row
  size_t left_row_ = 0;        // of block_
  size_t right_row_ = 0;
  bool matched_ = false;  // the current left row
};

}  // namespace

CursorPtr MakeNestedLoopJoin(const NestedLoopJoinNode& node, ExecContext* context) {
  return std::make_unique<NestedLoopJoinCursor>(node, context);
}

}  // namespace steno::sql
