// Aggregate: groups in a hash table, in the order in which they first came. Where the input comes
// group by group only those of a batch are kept. Where there is no memory for more groups, rows of
// others go to disk, dealt out by the hash of their keys, and are grouped part by part.
#include <memory>
#include <optional>
#include <utility>

#include "sql/exec/buffers/call_groups.h"
#include "sql/exec/buffers/spilled_batches.h"
#include "sql/exec/sliced_input.h"
#include "sql/expr/wide_values.h"

namespace steno::sql {
namespace {

class AggregateCursor : public Cursor {
 public:
  AggregateCursor(const AggregateNode& node, CursorPtr input, ExecContext* context)
      : node_(node),
        context_(context),
        input_(std::move(input)),
        rows_(input_.get()),
        charges_(context, &node),
        groups_(KeyTypesOf(node)) {
    for (const AggregateCall& call : node.aggregates) {
      calls_.push_back(std::make_unique<CallGroups>(call, node, context, &charges_));
    }
  }

  void Want(int64_t rows) override {
    if (node_.sorted) want_.Set(rows);
  }
  void Close() override { input_->Close(); }

  Task<SqlResult<bool>> Next(Batch* out) override {
    if (!std::exchange(begun_, true)) AddEmptyGroups();
    for (;;) {
      CO_RETURN_IF_ERROR(CheckCancel(*context_));
      if (finished_ < complete_) {
        CO_RETURN_IF_ERROR(FinishSome(out));
        co_return true;
      }
      if (ended_) {
        CO_ASSIGN_OR_RETURN(const bool more, NextPart());
        if (!more) co_return false;
      }
      if (finished_ > 0) CO_RETURN_IF_ERROR(KeepLastGroup());
      input_->Want(want_.Next());
      SqlResult<bool> more = co_await rows_.Next(&batch_);
      CO_RETURN_IF_ERROR(more);
      if (*more) {
        CO_RETURN_IF_ERROR(AddBatch());
        // The last group may go on.
        if (node_.sorted) complete_ = groups_.size() - 1;
      } else {
        ended_ = true;
        complete_ = groups_.size();
      }
    }
  }

 private:
  static std::vector<TypeId> KeyTypesOf(const AggregateNode& node) {
    std::vector<TypeId> types;
    for (int slot : node.group_slots) {
      types.push_back(node.inputs[0]->types[static_cast<size_t>(slot)].id);
    }
    // The number of the grouping set is part of the key.
    if (!node.sets.empty()) types.push_back(TypeId::kInt4);
    return types;
  }

  // Without groups, and for an empty grouping set, there is one even if no row comes.
  void AddEmptyGroups() {
    if (node_.sets.empty() && node_.group_slots.empty()) AddGroup({}, 0, 0);
    const Column null = ConstantColumn(Datum(), 1);
    for (size_t i = 0; i < node_.sets.size(); ++i) {
      if (!node_.sets[i].empty()) continue;
      const Column number = ConstantColumn(Datum::Int(static_cast<int64_t>(i)), 1);
      GroupTable::Columns key(node_.group_slots.size(), &null);
      key.push_back(&number);
      AddGroup(key, 0, groups_.Hash(key, 0));
    }
  }

  static Column ConstantColumn(const Datum& value, size_t rows) {
    Column column(Type{TypeId::kInt4});
    column.Reserve(rows);
    for (size_t i = 0; i < rows; ++i) column.Append(value);
    return column;
  }

  SqlStatus AddBatch() {
    GroupTable::Columns key;
    if (node_.sets.empty() && node_.group_slots.empty()) {
      numbers_.assign(batch_.rows(), 0);
      for (const auto& call : calls_) RETURN_IF_ERROR(call->Add(batch_, numbers_));
      return {};
    }
    if (node_.sets.empty()) {
      for (int slot : node_.group_slots) key.push_back(&batch_.column(static_cast<size_t>(slot)));
      return AddRows(key, std::nullopt);
    }
    const Column nulls = ConstantColumn(Datum(), batch_.rows());
    for (size_t i = 0; i < node_.sets.size(); ++i) {
      // NULL for what the set does not group by, then its number.
      const Column number = ConstantColumn(Datum::Int(static_cast<int64_t>(i)), batch_.rows());
      key.assign(node_.group_slots.size(), &nulls);
      for (int member : node_.sets[i]) {
        const auto at = static_cast<size_t>(member);
        key[at] = &batch_.column(static_cast<size_t>(node_.group_slots[at]));
      }
      key.push_back(&number);
      RETURN_IF_ERROR(AddRows(key, i));
    }
    return {};
  }

  // Adds the batch to its groups by that key; `set`: the grouping set.
  SqlStatus AddRows(const GroupTable::Columns& key, std::optional<size_t> set) {
    numbers_.resize(batch_.rows());
    uint32_t last =
        groups_.size() == 0 ? GroupTable::kNone : static_cast<uint32_t>(groups_.size() - 1);
    for (size_t row = 0; row < batch_.rows(); ++row) {
      numbers_[row] = GroupTable::kNone;
      if (set.has_value() && !IsOfSet(row, *set)) continue;
      // Rows of a group often come one after the other.
      if (last == GroupTable::kNone || !groups_.Has(last, key, row)) {
        ASSIGN_OR_RETURN(last, GroupOf(key, row));
      }
      numbers_[row] = last;
    }
    for (const auto& call : calls_) RETURN_IF_ERROR(call->Add(batch_, numbers_));
    return {};
  }

  // Rows from disk say in their last column which set they were left out of.
  bool IsOfSet(size_t row, size_t set) const {
    if (level_ == 0) return true;
    return batch_.Get(batch_.columns() - 1, row).as_int() == static_cast<int64_t>(set);
  }

  // kNone: the row has gone to disk.
  SqlResult<uint32_t> GroupOf(const GroupTable::Columns& key, size_t row) {
    const size_t hash = node_.sorted ? 0 : groups_.Hash(key, row);
    const uint32_t found = node_.sorted ? GroupTable::kNone : groups_.Find(key, row, hash);
    if (found != GroupTable::kNone) return found;
    if (others_ != nullptr) {
      RETURN_IF_ERROR(LeaveOut(key, row, hash));
      return GroupTable::kNone;
    }
    const uint32_t group = AddGroup(key, row, hash);
    const int64_t bytes = groups_.bytes() + static_cast<int64_t>(groups_.size() * calls_.size()) *
                                                CallGroups::kGroupBytes;
    const int64_t added = bytes - std::exchange(charged_bytes_, bytes);
    if (node_.sorted || level_ == Partitions::kLevelsMax) {
      RETURN_IF_ERROR(charges_.AddBeyond(added));
      return group;
    }
    ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(added));
    if (full) others_ = std::make_unique<Partitions>(level_, SpilledTypes(), node_, context_);
    return group;
  }

  std::vector<Type> SpilledTypes() const {
    std::vector<Type> types = node_.inputs[0]->types;
    if (!node_.sets.empty()) types.push_back(Type{TypeId::kInt4});
    return types;
  }

  SqlStatus LeaveOut(const GroupTable::Columns& key, size_t row, size_t hash) {
    if (node_.sets.empty()) return others_->Add(batch_, row, hash);
    Row values = batch_.GetRow(row);
    values.resize(node_.inputs[0]->types.size());
    values.push_back(key.back()->Get(row));
    return others_->Add(std::span<const Datum>(values), hash);
  }

  uint32_t AddGroup(const GroupTable::Columns& key, size_t row, size_t hash) {
    for (const auto& call : calls_) call->AddGroup();
    return groups_.Add(key, row, hash);
  }

  // The next complete groups as rows.
  SqlStatus FinishSome(Batch* out) {
    const size_t end = std::min(finished_ + static_cast<size_t>(kBatchRows), complete_);
    *out = Batch(node_.types);
    const size_t keys = node_.group_slots.size();
    size_t group = finished_;
    for (int64_t bytes = 0; group < end && bytes < kComputedBytesPerBatch; ++group) {
      const std::span<const Datum> key = groups_.key(group);
      bytes += HeapBytesOf(key);
      for (size_t i = 0; i < keys; ++i) out->mutable_column(i).Append(key[i]);
      if (!node_.sets.empty()) out->mutable_column(node_.types.size() - 1).Append(key[keys]);
      for (size_t i = 0; i < calls_.size(); ++i) {
        ASSIGN_OR_RETURN(Datum value, calls_[i]->Finish(group));
        bytes += HeapBytesOf(value);
        out->mutable_column(keys + i).Append(std::move(value));
      }
    }
    out->SetRows(group - finished_);
    finished_ = group;
    return {};
  }

  // The groups before it have been given.
  SqlStatus KeepLastGroup() {
    groups_.KeepLast();
    for (const auto& call : calls_) RETURN_IF_ERROR(call->KeepLast());
    charges_.GiveBack(std::exchange(charged_bytes_, 0));
    finished_ = complete_ = 0;
    return {};
  }

  SqlResult<bool> NextPart() {
    if (others_ != nullptr) {
      ASSIGN_OR_RETURN(auto parts, std::exchange(others_, nullptr)->Finish());
      for (auto& part : parts) {
        if (part != nullptr) parts_.emplace_back(std::move(part), level_ + 1);
      }
    }
    groups_.Clear();
    for (const auto& call : calls_) call->Clear();
    charges_.GiveBack(std::exchange(charged_bytes_, 0));
    finished_ = complete_ = 0;
    if (parts_.empty()) return false;
    rows_ = RowsToRead(std::move(parts_.back().first));
    level_ = parts_.back().second;
    parts_.pop_back();
    ended_ = false;
    return true;
  }

  const AggregateNode& node_;
  ExecContext* const context_;
  const CursorPtr input_;
  RowsToRead rows_;
  GrowingWant want_;
  Charges charges_;
  int64_t charged_bytes_ = 0;  // for groups_, and for each call of each
  GroupTable groups_;
  std::vector<std::unique_ptr<CallGroups>> calls_;
  Batch batch_;
  std::vector<uint32_t> numbers_;  // the group of each row of batch_
  bool begun_ = false;
  bool ended_ = false;   // the rows at hand
  size_t complete_ = 0;  // groups to which nothing is added any more
  size_t finished_ = 0;  // of them: how many have become rows
  // Rows of groups that there is no memory for, and what is left of them to do.
  int level_ = 0;
  std::unique_ptr<Partitions> others_;
  std::vector<std::pair<std::unique_ptr<SpilledBatches>, int>> parts_;
};

}  // namespace

CursorPtr MakeAggregate(const AggregateNode& node, ExecContext* context) {
  if (CursorPtr pushed = MakePushedAggregate(node, context)) return pushed;
  return MakeAggregateOver(node, OpenNode(*node.inputs[0], context), context);
}

CursorPtr MakeAggregateOver(const AggregateNode& node, CursorPtr input, ExecContext* context) {
  return std::make_unique<AggregateCursor>(node, std::move(input), context);
}

}  // namespace steno::sql
