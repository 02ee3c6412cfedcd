#include "sql/exec/operators.h"

#include <numeric>

#include "absl/hash/hash.h"
#include "sql/exec/calls/host_call_tape.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/wide_values.h"
#include "sql/types/compare.h"
#include "sql/types/errors.h"
#include "sql/types/sqlstate.h"

namespace steno::sql {

void RowQueue::Push(Row row) {
  bytes_ += HeapBytesOf(row);
  rows_.push_back(std::move(row));
}

bool RowQueue::Pop(Batch* out) {
  if (empty()) return false;
  *out = Batch(*types_);
  const bool takes_all =
      size() <= static_cast<size_t>(kBatchRows) && bytes_ <= kComputedBytesPerBatch;
  int64_t bytes = 0;
  while (!empty() && !out->full() && bytes < kComputedBytesPerBatch) {
    if (!takes_all) bytes += HeapBytesOf(rows_[taken_]);
    out->AppendRow(std::move(rows_[taken_++]));
  }
  bytes_ = takes_all ? 0 : bytes_ - bytes;
  if (taken_ == rows_.size()) {
    rows_.clear();
    taken_ = 0;
  }
  return true;
}

namespace {

int64_t RowIdCalls(const ExprList& exprs) {
  int64_t calls = 0;
  for (const ExprPtr& expr : exprs) {
    const bool call = expr->kind == ExprKind::kFunction && expr->function->name == "unique_rowid";
    calls += (call ? 1 : 0) + RowIdCalls(expr->args);
  }
  return calls;
}

}  // namespace

Awaited Awaited::By(const ExprList& exprs) {
  // Each call on a large object repeats the evaluation, so its rows go one at a time too.
  const bool large_objects =
      std::ranges::any_of(exprs, [](const ExprPtr& e) { return AnyNode(*e, IsLargeObjectCall); });
  return {.row_ids = RowIdCalls(exprs),
          .host_calls = CallsHost(exprs),
          .routines = large_objects || CallsRoutines(exprs)};
}

Task<SqlStatus> ComputeAwaited(ExecContext* context, Awaited awaited, size_t rows,
                               std::function<SqlStatus()> compute) {
  std::function<Task<SqlStatus>()> prepare;
  if (awaited.row_ids > 0 && context->host != nullptr) {
    prepare = [&] {
      return context->host->ReserveRowIds(awaited.row_ids * static_cast<int64_t>(rows));
    };
  }
  HostCallSource* const source = awaited.host_calls ? context->host_calls : nullptr;
  co_return co_await EvaluateInPlan(context, source, context->eval, std::move(prepare),
                                    std::move(compute),
                                    awaited.routines ? context->routines : nullptr);
}

int64_t RowsThatDecide(ApplyNode::Mode mode) {
  if (mode == ApplyNode::Mode::kExists) return 1;
  return mode == ApplyNode::Mode::kScalar ? 2 : 0;
}

Batch Select(const Batch& in, const std::vector<uint32_t>& selection) {
  Batch out;
  for (size_t c = 0; c < in.columns(); ++c) {
    Column column(in.column(c).type());
    column.Reserve(selection.size());
    for (uint32_t row : selection) column.Append(in.Get(c, row));
    out.AddColumn(std::move(column));
  }
  out.SetRows(selection.size());
  return out;
}

Batch Slice(const Batch& in, size_t begin, size_t end) {
  std::vector<uint32_t> selection(end - begin);
  std::iota(selection.begin(), selection.end(), static_cast<uint32_t>(begin));
  return Select(in, selection);
}

void SetTypes(const std::vector<Type>& types, Batch* batch) {
  for (size_t c = 0; c < types.size(); ++c) batch->mutable_column(c).set_type(types[c]);
}

Row Concat(const Row& left, const Row& right) {
  Row out;
  out.reserve(left.size() + right.size());
  out.insert(out.end(), left.begin(), left.end());
  out.insert(out.end(), right.begin(), right.end());
  return out;
}

Row NullRow(size_t width) {
  return Row(width);
}

SqlStatus CheckCancel(const ExecContext& context) {
  if (!context.check_cancel) return {};
  return context.check_cancel();
}

SqlResult<std::optional<int64_t>> EvaluateCount(const ExprPtr& expr, ExecContext* context,
                                                bool is_limit) {
  if (expr == nullptr) return std::optional<int64_t>();
  ASSIGN_OR_RETURN(const Datum value, EvaluateConstant(*expr, *context->eval));
  if (value.is_null()) return std::optional<int64_t>();
  if (value.as_int() < 0) {
    return is_limit ? errors::Make("2201W", "LIMIT must not be negative")
                    : errors::Make("2201X", "OFFSET must not be negative");
  }
  return std::optional<int64_t>(value.as_int());
}

SlotsKey SlotsKey::Of(const std::vector<int>& slots, const std::vector<Type>& types) {
  SlotsKey key{slots, {}};
  for (int slot : slots) key.types.push_back(types[static_cast<size_t>(slot)].id);
  return key;
}

size_t SlotsKey::Hash(std::span<const Datum> row) const {
  size_t hash = 0;
  for (size_t i = 0; i < slots.size(); ++i) {
    const Datum& value = row[static_cast<size_t>(slots[i])];
    hash = absl::HashOf(hash, value.is_null() ? 0 : sql::Hash(types[i], value));
  }
  return hash;
}

bool SlotsKey::Equal(std::span<const Datum> a, std::span<const Datum> b) const {
  for (size_t i = 0; i < slots.size(); ++i) {
    const auto slot = static_cast<size_t>(slots[i]);
    if (CompareNullsLast(types[i], a[slot], b[slot]) != 0) return false;
  }
  return true;
}

}  // namespace steno::sql
