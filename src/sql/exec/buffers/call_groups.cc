#include "sql/exec/buffers/call_groups.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sql/exec/operators.h"
#include "sql/expr/wide_values.h"
#include "sql/types/compare.h"

namespace steno::sql {
namespace {

// Whether it comes to the same in whatever order its values are added, and keeps a number alone.
bool IgnoresOrder(const AggregateCall& call) {
  const std::string_view name = call.aggregate->name;
  if (name == "count") return true;
  const bool sums = name == "sum" || name == "avg";
  if (!sums && name != "min" && name != "max") return false;
  const TypeId type = call.args[0]->type.id;
  // Numbers that are equal may print differently.
  return type == TypeId::kInt2 || type == TypeId::kInt4 || type == TypeId::kInt8 ||
         (sums && type == TypeId::kNumeric);
}

}  // namespace

CallGroups::CallGroups(const AggregateCall& call, const AggregateNode& node, ExecContext* context,
                       Charges* charges)
    : call_(call),
      node_(node),
      context_(context),
      charges_(*charges),
      values_(call.args),
      one_group_(node.group_slots.empty() && node.sets.empty()),
      keeps_nothing_(IgnoresOrder(call)) {
  for (const ExprPtr& arg : call.args) argument_types_.push_back(arg->type);
  waiting_types_.push_back(Type{TypeId::kInt4});
  if (!one_group_) waiting_order_.push_back({.slot = 0});
  const auto slot_of = [](size_t value) { return static_cast<int>(value) + 1; };
  for (const AggregateCall::Order& order : call.order_by) {
    waiting_order_.push_back({slot_of(values_.size()), order.descending, order.nulls_first});
    values_.push_back(order.expr);
  }
  for (const ExprPtr& value : values_) waiting_types_.push_back(value->type);
  // ORDER BY of a DISTINCT call has arguments alone, so that equal ones stand together behind it.
  for (size_t i = 0; call.distinct && i < call.args.size(); ++i) {
    waiting_order_.push_back({.slot = slot_of(i)});
  }
  const bool by_hash = call.distinct && call.order_by.empty() && call.args.size() == 1 &&
                       !node.sorted && IgnoresOrder(call);
  if (!by_hash) return;
  std::vector<TypeId> seen;
  if (!one_group_) seen.push_back(TypeId::kInt4);
  seen.push_back(call.args[0]->type.id);
  seen_.emplace(std::move(seen));
}

void CallGroups::AddGroup() {
  Group& group = groups_.emplace_back();
  group.accumulator = call_.aggregate->make(argument_types_, call_.type);
  group.accumulator->ExpectOrder(call_.order_by);
}

SqlStatus CallGroups::Add(const Batch& batch, std::span<const uint32_t> groups) {
  if (call_.filter == nullptr) return AddRows(batch, groups);
  // Arguments of rows that are left out are not computed: they may fail.
  ASSIGN_OR_RETURN(const std::vector<uint32_t> selection,
                   EvaluateFilter(*call_.filter, batch, *context_->eval, &lookups_));
  if (selection.empty()) return {};
  if (selection.size() == batch.rows()) return AddRows(batch, groups);
  std::vector<uint32_t> selected;
  selected.reserve(selection.size());
  for (uint32_t row : selection) selected.push_back(groups[row]);
  return AddRows(Select(batch, selection), selected);
}

SqlStatus CallGroups::AddRows(const Batch& batch, std::span<const uint32_t> groups) {
  if (std::ranges::any_of(values_, ComputesWideValue)) return AddWideRows(batch, groups);
  std::vector<Column> computed(values_.size());
  Columns columns;
  for (size_t i = 0; i < values_.size(); ++i) {
    if (values_[i]->kind == ExprKind::kColumn) {
      columns.push_back(&batch.column(static_cast<size_t>(values_[i]->index)));
      continue;
    }
    RETURN_IF_ERROR(Evaluate(*values_[i], batch, *context_->eval, &computed[i]));
    columns.push_back(&computed[i]);
  }
  return AddColumns(columns, groups);
}

SqlStatus CallGroups::AddWideRows(const Batch& batch, std::span<const uint32_t> groups) {
  std::vector<Column> computed(values_.size());
  Columns columns;
  for (const Column& column : computed) columns.push_back(&column);
  for (size_t row = 0; row < batch.rows();) {
    const size_t begin = row;
    for (int64_t bytes = 0; row < batch.rows() && bytes < kComputedBytesPerBatch; ++row) {
      constexpr size_t kRowsPerCancelCheck = 256;
      if ((row + 1) % kRowsPerCancelCheck == 0) RETURN_IF_ERROR(CheckCancel(*context_));
      for (size_t i = 0; i < values_.size(); ++i) {
        ASSIGN_OR_RETURN(Datum value,
                         EvaluateRow(*values_[i], batch, row, *context_->eval, &lookups_));
        bytes += HeapBytesOf(value);
        computed[i].Append(std::move(value));
      }
    }
    RETURN_IF_ERROR(AddColumns(columns, groups.subspan(begin, row - begin)));
    for (Column& column : computed) column.Clear();
  }
  return {};
}

SqlStatus CallGroups::AddColumns(const Columns& columns, std::span<const uint32_t> groups) {
  if (seen_.has_value()) return AddNew(*columns[0], groups);
  const bool ordered = call_.distinct || !call_.order_by.empty();
  if (columns.size() == 1 && !ordered && keeps_nothing_) return AddValues(*columns[0], groups);
  absl::InlinedVector<Datum, 5> row(columns.size() + 1);
  for (size_t i = 0; i < groups.size(); ++i) {
    if (groups[i] == GroupTable::kNone) continue;
    const bool waits = ordered || !has_memory_;
    if (!waits && columns.size() == 1) {
      RETURN_IF_ERROR(Accumulate(groups[i], {&columns[0]->Get(i), 1}));
      continue;
    }
    for (size_t c = 0; c < columns.size(); ++c) row[c + 1] = columns[c]->Get(i);
    if (waits) {
      row[0] = Datum::Int(groups[i]);
      RETURN_IF_ERROR(Wait(row));
    } else {
      RETURN_IF_ERROR(Accumulate(groups[i], std::span<const Datum>(row).subspan(1)));
    }
  }
  return {};
}

SqlStatus CallGroups::AddValues(const Column& values, std::span<const uint32_t> groups) {
  if (one_group_) return groups_[0].accumulator->AddAll(values.values(), *context_->eval);
  for (size_t i = 0; i < groups.size(); ++i) {
    if (groups[i] == GroupTable::kNone) continue;
    Accumulator& accumulator = *groups_[groups[i]].accumulator;
    RETURN_IF_ERROR(accumulator.Add({&values.Get(i), 1}, *context_->eval));
  }
  return {};
}

// The values that their groups have not had before.
SqlStatus CallGroups::AddNew(const Column& values, std::span<const uint32_t> groups) {
  Column numbers(Type{TypeId::kInt4});
  GroupTable::Columns key;
  if (!one_group_) {
    numbers.Reserve(groups.size());
    for (uint32_t group : groups) numbers.Append(Datum::Int(group));
    key.push_back(&numbers);
  }
  key.push_back(&values);
  for (size_t i = 0; i < groups.size(); ++i) {
    if (groups[i] == GroupTable::kNone) continue;
    const size_t hash = seen_->Hash(key, i);
    if (seen_->Find(key, i, hash) != GroupTable::kNone) continue;
    if (!has_memory_) {
      RETURN_IF_ERROR(Wait(std::array{Datum::Int(groups[i]), values.Get(i)}));
      continue;
    }
    seen_->Add(key, i, hash);
    RETURN_IF_ERROR(Accumulate(groups[i], {&values.Get(i), 1}));
  }
  const int64_t added = seen_->bytes() - std::exchange(seen_bytes_, seen_->bytes());
  if (added == 0) return {};
  ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(added));
  has_memory_ = has_memory_ && !full;
  return {};
}

SqlStatus CallGroups::Accumulate(size_t number, std::span<const Datum> args) {
  Group& group = groups_[number];
  RETURN_IF_ERROR(group.accumulator->Add(args, *context_->eval));
  return keeps_nothing_ ? SqlStatus() : Charge(&group);
}

SqlStatus CallGroups::Charge(Group* group) {
  const auto bytes = static_cast<int64_t>(group->accumulator->HeapBytes());
  if (bytes == group->bytes) return {};
  const int64_t added = bytes - std::exchange(group->bytes, bytes);
  const bool finishes = waiting_ != nullptr && waiting_->sorted;
  if (finishes) return charges_.AddBeyond(added);
  ASSIGN_OR_RETURN(const bool full, charges_.AddOrSpill(added));
  has_memory_ = has_memory_ && !full;
  return {};
}

// --- What waits ---

std::unique_ptr<CallGroups::Waiting> CallGroups::MakeWaiting() const {
  return std::make_unique<Waiting>(waiting_order_, waiting_types_, node_, context_);
}

SqlStatus CallGroups::Wait(std::span<const Datum> row) {
  if (waiting_ == nullptr) waiting_ = MakeWaiting();
  return waiting_->sorter.AddRow(row);
}

SqlResult<bool> CallGroups::HasWaiting(size_t group) {
  Waiting& waiting = *waiting_;
  if (!std::exchange(waiting.sorted, true)) RETURN_IF_ERROR(waiting.sorter.Sort());
  if (waiting.next == waiting.batch.rows()) {
    RETURN_IF_ERROR(CheckCancel(*context_));
    waiting.batch = Batch();
    waiting.next = 0;
    ASSIGN_OR_RETURN(const bool more, waiting.sorter.Next(&waiting.batch));
    if (!more) return false;
  }
  return waiting.batch.Get(0, waiting.next).as_int() == static_cast<int64_t>(group);
}

SqlStatus CallGroups::AddWaiting(size_t group) {
  const size_t width = call_.args.size();
  Row last;
  for (;;) {
    ASSIGN_OR_RETURN(const bool more, HasWaiting(group));
    if (!more) return {};
    Row values(width);
    for (size_t i = 0; i < width; ++i) {
      values[i] = waiting_->batch.mutable_column(i + 1).Take(waiting_->next);
    }
    ++waiting_->next;
    bool same = call_.distinct && !last.empty();
    for (size_t i = 0; same && i < width; ++i) {
      same = CompareNullsLast(argument_types_[i].id, last[i], values[i]) == 0;
    }
    if (same) continue;
    RETURN_IF_ERROR(Accumulate(group, values));
    if (call_.distinct) last = std::move(values);
  }
}

SqlResult<Datum> CallGroups::Finish(size_t number) {
  if (waiting_ != nullptr) RETURN_IF_ERROR(AddWaiting(number));
  const Group group = std::move(groups_[number]);
  SqlResult<Datum> value = group.accumulator->Finish(*context_->eval);
  charges_.GiveBack(group.bytes);
  return value;
}

SqlStatus CallGroups::KeepLast() {
  const size_t last = groups_.size() - 1;
  if (waiting_ != nullptr) {
    std::unique_ptr<Waiting> rest = MakeWaiting();
    for (;;) {
      ASSIGN_OR_RETURN(const bool more, HasWaiting(last));
      if (!more) break;
      Row row = waiting_->batch.GetRow(waiting_->next++);
      row[0] = Datum::Int(0);
      RETURN_IF_ERROR(rest->sorter.AddRow(row));
    }
    if (rest->sorter.empty()) rest.reset();
    waiting_ = std::move(rest);
  }
  // What comes later has to stay behind what waits.
  has_memory_ = waiting_ == nullptr;
  Group kept = std::move(groups_[last]);
  groups_.clear();
  groups_.push_back(std::move(kept));
  return {};
}

void CallGroups::Clear() {
  groups_.clear();
  waiting_.reset();
  has_memory_ = true;
  if (!seen_.has_value()) return;
  seen_->Clear();
  charges_.GiveBack(std::exchange(seen_bytes_, 0));
}

}  // namespace steno::sql
