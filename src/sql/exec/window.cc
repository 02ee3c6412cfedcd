// Window: functions over the rows around each row. Keeps one partition at a time, on disk where
// there is no memory for it, and computes its rows as they are wanted.
#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "sql/exec/batch_size.h"
#include "sql/exec/charges.h"
#include "sql/exec/operators.h"
#include "sql/exec/window_arguments.h"
#include "sql/exec/window_partition.h"
#include "sql/types/compare.h"

namespace steno::sql {
namespace {

// An aggregate over frames: adds what comes in and takes away what goes out, as far as it can.
class FrameAggregate {
 public:
  // `slides`: the frames' first rows differ. All else outlives it.
  FrameAggregate(const AggregateCall& call, const WindowArguments::Call& places,
                 PartitionRows* rows, bool slides, ExecContext* context)
      : call_(call),
        places_(places),
        rows_(*rows),
        slides_(slides),
        context_(*context),
        charges_(context) {
    for (const ExprPtr& arg : call.args) types_.push_back(arg->type);
    args_.resize(call.args.size());
    Restart(0);
  }

  SqlResult<Datum> ValueOf(const WindowPartition::Pieces& pieces) {
    const bool whole = pieces.size() == 1;
    if (whole && value_.has_value() && pieces[0] == frame_) return *value_;
    if (whole) {
      RETURN_IF_ERROR(MoveTo(pieces[0]));
    } else {
      Restart(0);
      for (const RowRange& piece : pieces) {
        for (int64_t row = piece.begin; row < piece.end; ++row) RETURN_IF_ERROR(Add(row));
      }
    }
    ASSIGN_OR_RETURN(Datum value, accumulator_->Value(*context_.eval));
    value_ = value;
    if (!whole) {
      // What it holds is no stretch that the next frame could go on from.
      value_.reset();
      Restart(0);
    }
    return value;
  }

 private:
  void Restart(int64_t begin) {
    accumulator_ = call_.aggregate->make(types_, call_.type);
    if (slides_) accumulator_->ExpectRemovals();
    charges_.GiveBackAll();
    bytes_ = 0;
    frame_ = {begin, begin};
  }

  SqlStatus MoveTo(const RowRange& frame) {
    if (frame.begin < frame_.begin || frame.end < frame_.end || frame.begin >= frame_.end) {
      Restart(frame.begin);
    }
    for (; frame_.begin < frame.begin; ++frame_.begin) {
      if (Read(frame_.begin) && !accumulator_->Remove(args_)) {
        Restart(frame.begin);
        break;
      }
    }
    for (; frame_.end < frame.end; ++frame_.end) RETURN_IF_ERROR(Add(frame_.end));
    return {};
  }

  // Takes the row's arguments out; false: FILTER leaves it out.
  bool Read(int64_t row) {
    if (places_.passes.has_value() && rows_.Get(row, *places_.passes).is_null()) return false;
    for (size_t i = 0; i < args_.size(); ++i) {
      const WindowArguments::Argument& place = places_.arguments[i];
      args_[i] = place.constant.has_value() ? *place.constant : rows_.Get(row, place.column);
    }
    return true;
  }

  // Frames that cannot slide take the square of the rows, so that each so many are looked at.
  SqlStatus Add(int64_t row) {
    if (++added_ % kAddedUnwatched == 0) RETURN_IF_ERROR(CheckCancel(context_));
    if (!Read(row)) return {};
    RETURN_IF_ERROR(accumulator_->Add(args_, *context_.eval));
    const auto bytes = static_cast<int64_t>(accumulator_->HeapBytes());
    if (bytes == bytes_) return {};
    return charges_.AddBeyond(bytes - std::exchange(bytes_, bytes));
  }

  static constexpr int64_t kAddedUnwatched = 1 << 16;

  const AggregateCall& call_;
  const WindowArguments::Call& places_;
  PartitionRows& rows_;
  const bool slides_;
  ExecContext& context_;
  Charges charges_;
  std::vector<Type> types_;
  std::vector<Datum> args_;
  int64_t added_ = 0;
  std::unique_ptr<Accumulator> accumulator_;
  int64_t bytes_ = 0;  // that it keeps
  RowRange frame_;     // whose rows are in it
  std::optional<Datum> value_;
};

class WindowCursor : public Cursor {
 public:
  WindowCursor(const WindowNode& node, ExecContext* context)
      : node_(node),
        context_(context),
        input_(OpenNode(*node.inputs[0], context)),
        arguments_(node),
        rows_(arguments_.types(), node, context) {}

  void Want(int64_t rows) override { wanted_ = rows; }
  void Close() override { input_->Close(); }

  Task<SqlResult<bool>> Next(Batch* out) override {
    const auto most =
        static_cast<size_t>(wanted_ == 0 ? kBatchRows : std::min<int64_t>(wanted_, kBatchRows));
    *out = Batch(node_.types);
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (!partition_.has_value()) {
        SqlStatus read = co_await ReadPartition();
        CO_RETURN_IF_ERROR(read);
        if (!partition_.has_value()) co_return !out->empty();
      }
      CO_RETURN_IF_ERROR(Compute(most, out));
      if (AtEnd()) Leave();
      if (IsFull(*out, most)) break;
    }
    computed_bytes_ = 0;
    co_return true;
  }

 private:
  Task<SqlStatus> ReadPartition() {
    for (;;) {
      if (next_ < batch_.rows()) {
        const size_t end = EndOfPartition();
        const bool is_last = end < batch_.rows();
        CO_RETURN_IF_ERROR(AddRows(end));
        if (is_last) break;
      }
      if (ended_) break;
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      SqlResult<bool> more = co_await input_->Next(&batch_);
      CO_RETURN_IF_ERROR(more);
      next_ = 0;
      ended_ = !*more;
      if (ended_) batch_ = Batch();
    }
    if (rows_.size() > 0) co_return Enter();
    co_return SqlStatus();
  }

  // Where the first row of another partition is in the batch; its end: there is none.
  size_t EndOfPartition() {
    const auto differs = [this](size_t row) {
      return std::ranges::any_of(node_.partition_slots, [this, row](int slot) {
        const auto column = static_cast<size_t>(slot);
        const Datum& first = rows_.size() > 0 ? rows_.Get(0, column) : batch_.Get(column, next_);
        return CompareNullsLast(node_.types[column].id, first, batch_.Get(column, row)) != 0;
      });
    };
    if (node_.partition_slots.empty()) return batch_.rows();
    size_t row = next_;
    while (row < batch_.rows() && !differs(row)) ++row;
    return row;
  }

  // The batch's rows up to `end` are the partition's.
  SqlStatus AddRows(size_t end) {
    if (next_ == end) return {};
    if (!arguments_.computes()) return rows_.Add(batch_, std::exchange(next_, end), end);
    // Arguments of other partitions' rows are not computed yet: they may fail.
    while (next_ < end) {
      const size_t begin = std::exchange(next_, std::min(end, next_ + sizer_.rows()));
      const bool is_whole = next_ - begin == batch_.rows();
      Batch part = is_whole ? std::exchange(batch_, Batch()) : Slice(batch_, begin, next_);
      RETURN_IF_ERROR(arguments_.Compute(context_->eval, &part));
      sizer_.Note(part.rows(), WideBytesOf(part));
      RETURN_IF_ERROR(rows_.Add(part, 0, part.rows()));
    }
    return {};
  }

  SqlStatus Enter() {
    if (!offsets_.has_value()) {
      ASSIGN_OR_RETURN(offsets_, WindowPartition::EvaluateOffsets(node_, context_->eval));
    }
    partition_.emplace(node_, *offsets_, &rows_, context_->eval);
    const bool slides = node_.frame.start != WindowFrame::Bound::kUnboundedPreceding;
    for (size_t i = 0; i < node_.calls.size(); ++i) {
      aggregates_.push_back(node_.calls[i].function != nullptr
                                ? nullptr
                                : std::make_unique<FrameAggregate>(node_.calls[i].call,
                                                                   arguments_.calls()[i], &rows_,
                                                                   slides, context_));
    }
    return {};
  }

  void Leave() {
    aggregates_.clear();
    partition_.reset();
    rows_.Clear();
  }

  bool AtEnd() const { return partition_->row() + 1 == partition_->size(); }
  bool IsFull(const Batch& batch, size_t most) const {
    return batch.rows() == most || computed_bytes_ >= kComputedBytesPerBatch;
  }

  // Adds the partition's next rows to `out`.
  SqlStatus Compute(size_t most, Batch* out) {
    const size_t width = node_.inputs[0]->types.size();
    while (!AtEnd() && !IsFull(*out, most)) {
      partition_->Next();
      for (size_t c = 0; c < width; ++c) {
        const Datum& value = rows_.Get(partition_->row(), c);
        computed_bytes_ += HeapBytesOf(value);
        out->mutable_column(c).Append(value);
      }
      for (size_t i = 0; i < node_.calls.size(); ++i) {
        ASSIGN_OR_RETURN(Datum value, aggregates_[i] != nullptr
                                          ? aggregates_[i]->ValueOf(partition_->frame())
                                          : Call(*node_.calls[i].function, arguments_.calls()[i]));
        computed_bytes_ += static_cast<int64_t>(value.HeapBytes());
        out->mutable_column(width + i).Append(std::move(value));
      }
      RETURN_IF_ERROR(rows_.status());
      out->SetRows(out->rows() + 1);
    }
    return {};
  }

  SqlResult<Datum> Call(const WindowFunctionDef& function, const WindowArguments::Call& places) {
    const WindowPartition::Pieces& frame = partition_->frame();
    WindowRow window;
    window.row = partition_->row();
    window.partition_rows = partition_->size();
    window.peers_begin = partition_->peers().begin;
    window.peers_end = partition_->peers().end;
    window.peer_group = partition_->group();
    window.argument = [this, &places](size_t arg, int64_t row) -> SqlResult<Datum> {
      const WindowArguments::Argument& place = places.arguments[arg];
      return place.constant.has_value() ? *place.constant : rows_.Get(row, place.column);
    };
    for (const RowRange& piece : frame) window.frame_rows += piece.size();
    window.frame_row = [&frame](int64_t n) {
      for (const RowRange& piece : frame) {
        if (n < piece.size()) return piece.begin + n;
        n -= piece.size();
      }
      return int64_t{-1};
    };
    return function.compute(window);
  }

  const WindowNode& node_;
  ExecContext* const context_;
  const CursorPtr input_;
  WindowArguments arguments_;
  BatchSizer sizer_;  // for computing them
  PartitionRows rows_;
  std::optional<WindowPartition::Offsets> offsets_;
  std::optional<WindowPartition> partition_;  // that is being computed; none: it is to be read
  std::vector<std::unique_ptr<FrameAggregate>> aggregates_;  // null: a window function
  Batch batch_;
  size_t next_ = 0;
  bool ended_ = false;
  int64_t wanted_ = 0;
  int64_t computed_bytes_ = 0;  // of the values in the batch that is being made
};

}  // namespace

CursorPtr MakeWindow(const WindowNode& node, ExecContext* context) {
  return std::make_unique<WindowCursor>(node, context);
}

}  // namespace steno::sql
