// MergeJoin: two inputs in the order of their keys, read side by side. Nothing is kept, and whoever
// has enough rows leaves the rest of both unread.
#include <span>
#include <utility>
#include <vector>

#include "sql/exec/buffers/key_values.h"
#include "sql/exec/operators.h"
#include "sql/exec/sliced_input.h"

namespace steno::sql {
namespace {

class MergeJoinCursor : public Cursor {
 public:
  MergeJoinCursor(const MergeJoinNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        left_input_(OpenNode(*node.inputs[0], context)),
        right_input_(OpenNode(*node.inputs[1], context)) {}

  void Want(int64_t rows) override {
    want_left_.Set(rows);
    want_right_.Set(rows);
  }
  void Close() override {
    left_input_->Close();
    right_input_->Close();
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    // Pairs are of the batches at hand: they are given out before either is replaced.
    for (;;) {
      if (pairs_.size() == static_cast<size_t>(kBatchRows)) break;
      if (left_row_ == left_.rows()) {
        if (!pairs_.empty()) break;
        CO_RETURN_IF_ERROR(CheckCancel(*context_));
        left_input_->Want(want_left_.Next());
        SqlResult<bool> more = co_await left_input_->Next(&left_);
        CO_RETURN_IF_ERROR(more);
        if (!*more) co_return false;
        left_row_ = 0;
      } else if (right_row_ == right_.rows() && !right_ended_) {
        if (!pairs_.empty()) break;
        CO_RETURN_IF_ERROR(CheckCancel(*context_));
        right_input_->Want(want_right_.Next());
        SqlResult<bool> more = co_await right_input_->Next(&right_);
        CO_RETURN_IF_ERROR(more);
        right_ended_ = !*more;
        if (right_ended_) right_.Clear();
        right_row_ = 0;
      } else {
        if (right_ended_ && !KeepsUnmatched()) {
          if (!pairs_.empty()) break;
          Close();
          co_return false;
        }
        if (!MergeIntegers()) CO_RETURN_IF_ERROR(Step());
      }
    }
    *out = Gather();
    pairs_.clear();
    co_return true;
  }

 private:
  static constexpr size_t kNone = SIZE_MAX;
  struct Pair {
    size_t left;
    size_t right;  // kNone: it has no match, or the match is not wanted
  };

  bool KeepsUnmatched() const {
    return node_.type == JoinType::kLeft || node_.type == JoinType::kAnti;
  }

  // Inner joins by one integer, as most are: as many steps as can be made. False: none.
  bool MergeIntegers() {
    const bool plain = node_.type == JoinType::kInner && node_.residual == nullptr &&
                       node_.keys.size() == 1 && !node_.keys[0].descending;
    if (!plain || right_ended_) return false;
    const auto left_slot = static_cast<size_t>(node_.keys[0].left);
    const auto right_slot = static_cast<size_t>(node_.keys[0].right);
    const std::span<const Datum> left = left_.column(left_slot).values();
    const std::span<const Datum> right = right_.column(right_slot).values();
    bool stepped = false;
    while (left_row_ < left.size() && right_row_ < right.size() &&
           pairs_.size() < static_cast<size_t>(kBatchRows)) {
      const Datum& a = left[left_row_];
      const Datum& b = right[right_row_];
      if (a.kind() != Datum::Kind::kInt || b.kind() != Datum::Kind::kInt) break;
      stepped = true;
      if (a.as_int() < b.as_int()) {
        ++left_row_;
      } else if (a.as_int() > b.as_int()) {
        ++right_row_;
      } else {
        pairs_.push_back({left_row_++, right_row_});
      }
    }
    return stepped;
  }

  // Leaves one row behind, of the side whose keys come first.
  SqlStatus Step() {
    bool matched = false;
    if (!right_ended_) {
      const int order = CompareKeys();
      if (order > 0) {
        ++right_row_;
        return {};
      }
      if (order == 0) {
        ASSIGN_OR_RETURN(matched, Matches());
      }
    }
    const size_t row = left_row_++;
    const bool one_sided = node_.type == JoinType::kSemi || node_.type == JoinType::kAnti;
    if (matched ? node_.type != JoinType::kAnti : KeepsUnmatched()) {
      pairs_.push_back({row, matched && !one_sided ? right_row_ : kNone});
    }
    return {};
  }

  // As an index orders them: NULLs last ascending, first descending.
  int CompareKeys() const {
    for (const MergeJoinNode::Key& key : node_.keys) {
      const auto left = static_cast<size_t>(key.left);
      const int order = CompareKeyValues(left_.column(left).type().id, left_.Get(left, left_row_),
                                         right_.Get(static_cast<size_t>(key.right), right_row_));
      if (order != 0) return key.descending ? -order : order;
    }
    return 0;
  }

  // REQUIRES: the keys are the same.
  SqlResult<bool> Matches() const {
    for (const MergeJoinNode::Key& key : node_.keys) {
      if (left_.Get(static_cast<size_t>(key.left), left_row_).is_null()) return false;
    }
    if (node_.residual == nullptr) return true;
    const Row joined = Concat(left_.GetRow(left_row_), right_.GetRow(right_row_));
    ASSIGN_OR_RETURN(const Datum passes, EvaluateOn(*node_.residual, joined, *context_->eval));
    return !passes.is_null() && passes.as_bool();
  }

  // A left row is in one pair, and is not looked at again.
  Batch Gather() {
    Batch out;
    for (size_t c = 0; c < node_.types.size(); ++c) {
      Column column(node_.types[c]);
      if (c < node_.unread.size() && node_.unread[c]) {
        column.Resize(pairs_.size());
        out.AddColumn(std::move(column));
        continue;
      }
      column.Reserve(pairs_.size());
      if (c < left_.columns()) {
        for (const Pair& pair : pairs_) column.Append(left_.mutable_column(c).Take(pair.left));
      } else {
        const size_t slot = c - left_.columns();
        for (const Pair& pair : pairs_) {
          column.Append(pair.right == kNone ? Datum() : right_.Get(slot, pair.right));
        }
      }
      out.AddColumn(std::move(column));
    }
    out.SetRows(pairs_.size());
    return out;
  }

  const MergeJoinNode& node_;
  ExecContext* const context_;
  const CursorPtr left_input_;
  const CursorPtr right_input_;
  GrowingWant want_left_;
  GrowingWant want_right_;
  Batch left_;
  Batch right_;
  size_t left_row_ = 0;
  size_t right_row_ = 0;
  bool right_ended_ = false;
  std::vector<Pair> pairs_;
};

}  // namespace

CursorPtr MakeMergeJoin(const MergeJoinNode& node, ExecContext* context) {
  return std::make_unique<MergeJoinCursor>(node, context);
}

}  // namespace steno::sql
