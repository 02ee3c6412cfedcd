// Append: the rows of the partitions that the values of this execution leave, one partition after
// the other, or merged in the order that all of them have.
#include <algorithm>
#include <utility>

#include "sql/catalog/rows/partition_bounds.h"
#include "sql/exec/operators.h"
#include "sql/plan/scan_spans.h"
#include "sql/types/compare.h"

namespace steno::sql {
namespace {

class AppendCursor : public Cursor {
 public:
  AppendCursor(const AppendNode& node, ExecContext* context)
      : node_(node), context_(context), queue_(&node.types) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(opened_, true)) CO_RETURN_IF_ERROR(Open());
    if (!node_.keys.empty() && inputs_.size() > 1) co_return co_await NextMerged(out);
    for (; next_ < inputs_.size(); ++next_) {
      inputs_[next_].cursor->Want(wanted_);
      CO_ASSIGN_OR_RETURN(const bool more, co_await inputs_[next_].cursor->Next(out));
      if (more) co_return true;
      inputs_[next_].cursor.reset();
    }
    co_return false;
  }
  void Want(int64_t rows) override { wanted_ = rows; }
  void WantTop(const TopRows& top) override { top_ = top; }
  void Close() override {
    for (const Input& input : inputs_) {
      if (input.cursor != nullptr) input.cursor->Close();
    }
  }

 private:
  struct Input {
    CursorPtr cursor;  // null: at its end
    Batch batch = {};
    size_t row = 0;  // the first of `batch` that was not taken
  };

  SqlStatus Open() {
    std::vector<bool> wanted(node_.table->partitioning.partitions.size(), true);
    if (node_.selector != nullptr) {
      ASSIGN_OR_RETURN(const std::vector<kv::Span> spans,
                       SpansOf(*node_.selector, *context_->eval));
      wanted = PartitionsIn(*node_.table, spans);
    }
    for (size_t i = 0; i < node_.inputs.size(); ++i) {
      if (!wanted[node_.partitions[i]]) continue;
      inputs_.push_back({OpenNode(*node_.inputs[i], context_)});
      if (top_.rows > 0) inputs_.back().cursor->WantTop(top_);
    }
    return {};
  }

  bool ComesBefore(const Input& a, const Input& b) const {
    for (const SortKey& key : node_.keys) {
      const auto slot = static_cast<size_t>(key.slot);
      const Datum& x = a.batch.Get(slot, a.row);
      const Datum& y = b.batch.Get(slot, b.row);
      if (x.is_null() != y.is_null()) return x.is_null() == key.nulls_first;
      const int order = CompareNullsLast(node_.types[slot].id, x, y);
      if (order != 0) return (order < 0) != key.descending;
    }
    return false;
  }

  Task<SqlResult<bool>> NextMerged(Batch* out) {
    while (!queue_.full() && (wanted_ == 0 || queue_.size() < static_cast<size_t>(wanted_))) {
      Input* first = nullptr;
      for (Input& input : inputs_) {
        if (input.cursor != nullptr && input.row == input.batch.rows()) {
          input.cursor->Want(wanted_);
          CO_ASSIGN_OR_RETURN(const bool more, co_await input.cursor->Next(&input.batch));
          input.row = 0;
          if (!more) input.cursor.reset();
        }
        if (input.cursor == nullptr) continue;
        if (first == nullptr || ComesBefore(input, *first)) first = &input;
      }
      if (first == nullptr) break;
      queue_.Push(first->batch.GetRow(first->row++));
    }
    co_return queue_.Pop(out);
  }

  const AppendNode& node_;
  ExecContext* const context_;
  std::vector<Input> inputs_;
  RowQueue queue_;
  size_t next_ = 0;
  int64_t wanted_ = 0;
  TopRows top_;
  bool opened_ = false;
};

}  // namespace

CursorPtr MakeAppend(const AppendNode& node, ExecContext* context) {
  return std::make_unique<AppendCursor>(node, context);
}

}  // namespace steno::sql
