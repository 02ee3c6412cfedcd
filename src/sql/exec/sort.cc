// Sort and TopN. Where the input has a part of the order, what agrees in it is sorted by itself:
// the first rows come early, and whoever has enough of them leaves the rest unread.
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/exec/buffers/sorter.h"
#include "sql/exec/search/distance_cutoff.h"
#include "sql/exec/sliced_input.h"

namespace steno::sql {
namespace {

class SortCursor : public Cursor {
 public:
  // `limit`, `offset`: null where all rows are wanted.
  SortCursor(const PhysicalNode& node, CursorPtr input, const std::vector<SortKey>& keys,
             size_t sorted_keys, ExprPtr limit, ExprPtr offset, ExecContext* context)
      : keys_(keys),
        types_(node.types),
        context_(context),
        input_(std::move(input)),
        limit_(std::move(limit)),
        offset_(std::move(offset)),
        sorts_parts_(sorted_keys > 0),
        given_order_({keys.begin(), keys.begin() + static_cast<std::ptrdiff_t>(sorted_keys)},
                     node.types),
        sorter_(keys, node.types, node, context) {}

  void Close() override {
    wanted_ = 0;
    input_->Close();
  }

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(opened_, true)) {
      SqlResult<std::optional<int64_t>> limit = EvaluateCount(limit_, context_, /*is_limit=*/true);
      CO_RETURN_IF_ERROR(limit);
      SqlResult<std::optional<int64_t>> offset =
          EvaluateCount(offset_, context_, /*is_limit=*/false);
      CO_RETURN_IF_ERROR(offset);
      wanted_ = limit->value_or(Sorter::kAll);
      to_skip_ = offset->value_or(0);
      if (sorts_parts_ && wanted_ < kBatchRows) want_.Set(wanted_ + 1);
      // Where a part ends shows in its rows alone.
      if (!sorts_parts_ && wanted_ != Sorter::kAll) TellInput();
    }
    while (wanted_ > 0) {
      if (!gives_) {
        if (input_ended_) co_return false;
        SqlStatus filled = co_await Fill();
        CO_RETURN_IF_ERROR(filled);
        gives_ = true;
      }
      CO_ASSIGN_OR_RETURN(const bool more, sorter_.Next(out));
      if (!more) {
        gives_ = false;
        sorter_.Clear();
        continue;
      }
      Cut(out);
      if (out->empty()) continue;
      if (wanted_ == 0) input_->Close();
      co_return true;
    }
    co_return false;
  }

 private:
  void TellInput() {
    input_->Sift(&sorter_);
    if (wanted_ > kBatchRows || to_skip_ > kBatchRows) return;
    TopRows top{.keys = {}, .rows = wanted_ + to_skip_};
    for (const SortKey& key : keys_) {
      top.keys.push_back({MakeColumn(key.slot, types_[static_cast<size_t>(key.slot)]),
                          key.descending, key.nulls_first});
    }
    input_->WantTop(top);
  }

  // Leaves out what OFFSET skips and what LIMIT cuts off.
  void Cut(Batch* out) {
    const auto rows = static_cast<int64_t>(out->rows());
    const int64_t begin = std::min(rows, to_skip_);
    const int64_t end = std::min(rows, wanted_ > rows - begin ? rows : begin + wanted_);
    to_skip_ -= begin;
    if (wanted_ != Sorter::kAll) wanted_ -= end - begin;
    if (begin == 0 && end == rows) return;
    std::vector<uint32_t> selection;
    for (int64_t i = begin; i < end; ++i) selection.push_back(static_cast<uint32_t>(i));
    *out = Select(*out, selection);
  }

  // Reads what is sorted together: all rows, or those up to a change of the given keys.
  Task<SqlStatus> Fill() {
    sorter_.KeepFirst(wanted_ > Sorter::kAll - to_skip_ ? Sorter::kAll : wanted_ + to_skip_);
    for (;;) {
      if (next_ < batch_.rows()) {
        const size_t end = sorts_parts_ ? EndOfPart() : batch_.rows();
        const bool ended = end < batch_.rows();
        if (sorts_parts_ && !ended) last_ = batch_.GetRow(end - 1);
        CO_RETURN_IF_ERROR(sorter_.Add(&batch_, next_, end));
        next_ = end;
        if (ended) break;
      }
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      input_->Want(want_.Next());
      SqlResult<bool> more = co_await input_->Next(&batch_);
      CO_RETURN_IF_ERROR(more);
      next_ = 0;
      if (*more) continue;
      batch_.Clear();
      input_ended_ = true;
      break;
    }
    while (context_->low_priority && sorter_.SortSome()) {
      co_await context_->host->Pace();
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
    }
    co_return sorter_.Sort();
  }

  // Where the last change of the given keys is, among the batch's rows that are left; their end
  // where there is none.
  size_t EndOfPart() const {
    const auto value = [this](size_t row) {
      return [this, row](size_t slot) -> const Datum& { return batch_.Get(slot, row); };
    };
    for (size_t row = batch_.rows() - 1; row > next_; --row) {
      if (given_order_.Compare(value(row - 1), value(row)) != 0) return row;
    }
    if (sorter_.empty()) return batch_.rows();
    const auto last = [this](size_t slot) -> const Datum& { return last_[slot]; };
    return given_order_.Compare(last, value(next_)) != 0 ? next_ : batch_.rows();
  }

  const std::vector<SortKey>& keys_;
  const std::vector<Type>& types_;
  ExecContext* const context_;
  const CursorPtr input_;
  const ExprPtr limit_;
  const ExprPtr offset_;
  const bool sorts_parts_;
  const RowOrder given_order_;
  Sorter sorter_;
  GrowingWant want_;
  bool opened_ = false;
  int64_t wanted_ = 0;
  int64_t to_skip_ = 0;
  bool gives_ = false;  // the sorter has been filled
  bool input_ended_ = false;
  Batch batch_;
  size_t next_ = 0;  // of batch_
  Row last_;         // that was sorted
};

}  // namespace

CursorPtr MakeSort(const SortNode& node, ExecContext* context) {
  return std::make_unique<SortCursor>(node, OpenNode(*node.inputs[0], context), node.keys,
                                      node.sorted_keys, nullptr, nullptr, context);
}

CursorPtr MakeTopN(const TopNNode& node, ExecContext* context) {
  CursorPtr input = OpenNode(*node.inputs[0], context);
  if (node.has_searches) input = WithDistanceCutoff(node, std::move(input), context);
  return std::make_unique<SortCursor>(node, std::move(input), node.keys, node.sorted_keys,
                                      node.limit, node.offset, context);
}

}  // namespace steno::sql
