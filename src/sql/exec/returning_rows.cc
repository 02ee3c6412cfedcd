#include "sql/exec/returning_rows.h"

#include <algorithm>
#include <utility>

#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/wide_values.h"

namespace steno::sql {

bool ReturningRows::ReadsSession(const ExprList& exprs) {
  const auto reads = [](const Expr& e) {
    if (e.kind != ExprKind::kFunction) return IsVolatileRoutineCall(e);
    const std::string_view name = e.function->name;
    return name == "currval" || name == "lastval" || name == "current_setting";
  };
  return std::ranges::any_of(exprs, [&](const ExprPtr& e) { return AnyNode(*e, reads); });
}

SqlResult<Row> ReturningRows::ComputeRow(const Row& row) const {
  Row computed;
  for (const ExprPtr& expr : exprs_) {
    ASSIGN_OR_RETURN(computed.emplace_back(), EvaluateOn(*expr, row, *context_.eval));
  }
  return computed;
}

Task<SqlStatus> ReturningRows::ComputeIfReadsSession() {
  if (!reads_session_) co_return SqlStatus();
  for (size_t i = 0; i < rows_.size(); ++i) {
    CO_ASSIGN_OR_RETURN(const Row row, rows_.Take(i));
    Row result;
    std::function<SqlStatus()> compute = [&]() -> SqlStatus {
      ASSIGN_OR_RETURN(result, ComputeRow(row));
      return {};
    };
    CO_RETURN_IF_ERROR(co_await ComputeAwaited(&context_, awaited_, 1, std::move(compute)));
    CO_RETURN_IF_ERROR(results_.Add(std::move(result)));
  }
  rows_.Clear();
  co_return SqlStatus();
}

SqlResult<size_t> ReturningRows::Compute(size_t most, Batch* out) const {
  *out = Batch(types_);
  int64_t bytes = 0;
  size_t at = next_;
  while (out->rows() < most && bytes < kComputedBytesPerBatch) {
    ASSIGN_OR_RETURN(const Row* const row, rows_.Peek(at++));
    ASSIGN_OR_RETURN(Row computed, ComputeRow(*row));
    for (const Datum& value : computed) bytes += HeapBytesOf(value);
    out->AppendRow(std::move(computed));
  }
  return at;
}

void ReturningRows::ClearIfRead(RowBuffer* rows) {
  if (next_ < rows->size()) return;
  rows->Clear();
  next_ = 0;
}

Task<SqlResult<bool>> ReturningRows::Next(Batch* out) {
  if (empty()) co_return false;
  CO_RETURN_IF_ERROR(CheckCancel(context_));
  if (!results_.empty()) {
    CO_RETURN_IF_ERROR(results_.TakeBatch(types_, &next_, out));
    ClearIfRead(&results_);
    co_return true;
  }
  const size_t at_once = awaited_.routines ? 1 : static_cast<size_t>(kBatchRows);
  const size_t most = std::min(rows_.size() - next_, at_once);
  SqlResult<size_t> end = next_;
  if (awaited_.nothing()) {
    end = Compute(most, out);
  } else {
    std::function<SqlStatus()> compute = [&]() -> SqlStatus {
      end = Compute(most, out);
      return end.has_value() ? SqlStatus() : SqlStatus(end.error());
    };
    SqlStatus computed = co_await ComputeAwaited(&context_, awaited_, most, std::move(compute));
    CO_RETURN_IF_ERROR(computed);
  }
  CO_RETURN_IF_ERROR(end);
  next_ = *end;
  ClearIfRead(&rows_);
  co_return true;
}

}  // namespace steno::sql
