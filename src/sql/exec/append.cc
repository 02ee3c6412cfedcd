// Append: the rows of the branches of a union, or of the partitions that the values of this
// execution leave: one input after the other, or merged in the order that all of them have. The
// first reads of several inputs share a round trip (kv::Txn::Expect).
#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "sql/exec/measured.h"
#include "sql/exec/operators.h"
#include "sql/exec/paced.h"
#include "sql/plan/partition_pruning.h"
#include "sql/types/compare.h"

namespace steno::sql {
namespace {

// Each may hold a page until its turn comes.
constexpr size_t kPartitionsAtOnce = 32;

const TableDescriptor& PartitionReadBy(const PhysicalNode& node) {
  return node.kind == PhysicalKind::kScan ? *As<ScanNode>(node).table
                                          : PartitionReadBy(*node.inputs[0]);
}

class AppendCursor : public Cursor {
 public:
  AppendCursor(const AppendNode& node, ExecContext* context)
      : node_(node), context_(context), queue_(&node.types) {}

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(opened_, true)) CO_RETURN_IF_ERROR(Open());
    if (merges()) co_return co_await NextMerged(out);
    for (; next_ < inputs_.size(); ++next_) {
      if (next_ == expected_end_) ExpectFromNext();
      inputs_[next_].cursor->Want(wanted_);
      CO_ASSIGN_OR_RETURN(const bool more, co_await inputs_[next_].cursor->Next(out));
      if (more) {
        SetTypes(node_.types, out);
        co_return true;
      }
      inputs_[next_].cursor.reset();
    }
    co_return false;
  }
  void Want(int64_t rows) override { wanted_ = rows; }
  void WantTop(const TopRows& top) override { top_ = top; }
  void Close() override {
    expected_ = nullptr;
    for (const Input& input : inputs_) {
      if (input.cursor != nullptr) input.cursor->Close();
    }
  }

 private:
  struct Input {
    CursorPtr cursor;                        // null: at its end
    const TableDescriptor* table = nullptr;  // of a partition
    Batch batch = {};
    size_t row = 0;  // the first of `batch` that was not taken
  };

  bool merges() const { return !node_.keys.empty() && inputs_.size() > 1; }

  SqlStatus Open() {
    RETURN_IF_ERROR(AddInputs(node_));
    near_end_ = inputs_.size();
    if (node_.table != nullptr && wanted_ > 0 && !merges()) PutNearFirst();
    return {};
  }

  // Sub-partitions become inputs of this cursor, so that all levels are read together.
  SqlStatus AddInputs(const AppendNode& node) {
    const bool has_partitions = node.table != nullptr;
    std::vector<bool> wanted;
    if (has_partitions) {
      ASSIGN_OR_RETURN(wanted, SelectPartitions(*node.table, node.selector.get(), *context_->eval));
    }
    for (size_t i = 0; i < node.inputs.size(); ++i) {
      if (has_partitions && !wanted[node.partitions[i]]) continue;
      const PhysicalNode& input = *node.inputs[i];
      // A branch of a union may have an order of its own.
      if (has_partitions && input.kind == PhysicalKind::kAppend) {
        const size_t begin = inputs_.size();
        RETURN_IF_ERROR(AddInputs(As<AppendNode>(input)));
        if (context_->actuals != nullptr) MeasureAs(input, begin);
        continue;
      }
      inputs_.push_back(
          {OpenNode(input, context_), node_.table == nullptr ? nullptr : &PartitionReadBy(input)});
      // A type's id includes the collation that the first rows are chosen by.
      const bool sorts_alike =
          std::ranges::equal(input.types, node_.types, {}, &Type::id, &Type::id);
      if (top_.rows > 0 && sorts_alike) inputs_.back().cursor->WantTop(top_);
    }
    return {};
  }

  // Counts the inputs from `begin` on as one run of `node`, which has no cursor.
  void MeasureAs(const PhysicalNode& node, size_t begin) {
    const int64_t loops = context_->actuals->parts[&node].loops;
    for (size_t i = begin; i < inputs_.size(); ++i) {
      CursorPtr& cursor = inputs_[i].cursor;
      cursor = std::make_unique<MeasuredCursor>(std::move(cursor), node, context_->actuals);
    }
    context_->actuals->parts[&node].loops = loops + 1;
  }

  // Partitions of one tablespace have one home, and stay in the order of their bounds.
  void PutNearFirst() {
    const auto differ = [](const Input& a, const Input& b) {
      return a.table->tablespace != b.table->tablespace;
    };
    if (std::ranges::adjacent_find(inputs_, differ) == inputs_.end()) return;
    const kv::Txn* const txn = context_->TxnFor(*node_.table);
    const auto far = std::ranges::stable_partition(inputs_, [txn](const Input& input) {
      return txn->IsNear(kv::keys::IndexPrefix(input.table->key_id(), input.table->primary().id));
    });
    near_end_ = inputs_.size() - far.size();
  }

  // Announces the first reads of the inputs that follow next_, which is about to be read.
  void ExpectFromNext() {
    size_t end = std::min(inputs_.size(), next_ + kPartitionsAtOnce);
    // If few rows are wanted, each near partition may be the last one that is needed.
    if (wanted_ > 0 && !merges() && next_ < near_end_) {
      end = std::min({end, near_end_, (4 * next_) + 1});
    }
    expected_end_ = end;
    expected_ = nullptr;
    if (!node_.reads_ahead || end == next_ + 1 || IsPaced(*context_)) return;
    std::vector<kv::ExpectedRead> reads;
    for (size_t i = next_ + 1; i < end; ++i) {
      inputs_[i].cursor->Want(wanted_);
      inputs_[i].cursor->ListFirstRead(&reads);
    }
    if (reads.empty()) return;
    kv::Txn* const txn = node_.table == nullptr ? context_->txn : context_->TxnFor(*node_.table);
    expected_ = txn->Expect(std::move(reads));
  }

  // Equal rows come in the order of their inputs.
  bool ComesAfter(size_t left, size_t right) const {
    const Input& a = inputs_[left];
    const Input& b = inputs_[right];
    for (const SortKey& key : node_.keys) {
      const auto slot = static_cast<size_t>(key.slot);
      const Datum& x = a.batch.Get(slot, a.row);
      const Datum& y = b.batch.Get(slot, b.row);
      if (x.is_null() != y.is_null()) return x.is_null() != key.nulls_first;
      const int order = CompareNullsLast(node_.types[slot].id, x, y);
      if (order != 0) return (order > 0) != key.descending;
    }
    return left > right;
  }

  Task<SqlResult<bool>> NextMerged(Batch* out) {
    const auto comes_after = [this](size_t a, size_t b) { return ComesAfter(a, b); };
    while (!queue_.full() && (wanted_ == 0 || queue_.size() < static_cast<size_t>(wanted_))) {
      while (taken_from_.has_value() || next_ < inputs_.size()) {
        if (!taken_from_.has_value() && next_ == expected_end_) ExpectFromNext();
        const size_t place = taken_from_.has_value() ? *taken_from_ : next_++;
        taken_from_.reset();
        Input& input = inputs_[place];
        if (input.row == input.batch.rows()) {
          input.cursor->Want(wanted_);
          CO_ASSIGN_OR_RETURN(const bool more, co_await input.cursor->Next(&input.batch));
          input.row = 0;
          if (!more) input.cursor.reset();
        }
        if (input.cursor == nullptr) continue;
        heap_.push_back(place);
        std::ranges::push_heap(heap_, comes_after);
      }
      if (heap_.empty()) break;
      std::ranges::pop_heap(heap_, comes_after);
      taken_from_ = heap_.back();
      heap_.pop_back();
      Input& first = inputs_[*taken_from_];
      queue_.Push(first.batch.GetRow(first.row++));
    }
    co_return queue_.Pop(out);
  }

  const AppendNode& node_;
  ExecContext* const context_;
  std::vector<Input> inputs_;
  size_t next_ = 0;      // the input that is being read; in a merge, the first that has not begun
  size_t near_end_ = 0;  // the inputs from here on are in other regions
  size_t expected_end_ = 0;
  kv::ExpectationPtr expected_;  // of the inputs before expected_end_
  // In a merge: the inputs that have a row at hand, except the one that gave the last row.
  std::vector<size_t> heap_;
  std::optional<size_t> taken_from_;
  RowQueue queue_;
  int64_t wanted_ = 0;
  TopRows top_;
  bool opened_ = false;
};

}  // namespace

CursorPtr MakeAppend(const AppendNode& node, ExecContext* context) {
  return std::make_unique<AppendCursor>(node, context);
}

}  // namespace steno::sql
