#include "sql/schema/index/index_expressions.h"

#include <algorithm>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/exec/operators.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/wide_values.h"
#include "sql/schema/access/privileges.h"

namespace steno::sql {

Task<SqlResult<size_t>> IndexExpressions::ComputeSome(std::span<Row> rows) {
  const bool any = std::ranges::any_of(table_.columns, &ColumnDescriptor::only_in_indexes);
  if (!any || rows.empty()) co_return rows.size();
  std::function<Task<SqlStatus>()> compute = [this, &rows] { return ComputeAsOwner(&rows); };
  CO_RETURN_IF_ERROR(co_await RunAsOwner(table_.owner, std::move(compute), &context_));
  co_return rows.size();
}

Task<SqlStatus> IndexExpressions::Compute(std::span<Row> rows) {
  memory_.Release(memory_.used_bytes());
  for (;;) {
    CO_ASSIGN_OR_RETURN(const size_t count, co_await ComputeSome(rows));
    rows = rows.subspan(count);
    if (rows.empty()) co_return SqlStatus();
    CO_RETURN_IF_ERROR(memory_.Charge(bytes_));
  }
}

Task<SqlStatus> IndexExpressions::ComputeAsOwner(std::span<Row>* rows) {
  if (expressions_.empty()) {
    std::function<SqlStatus()> bind = [this]() -> SqlStatus {
      ASSIGN_OR_RETURN(RowRules rules, IndexRulesOf(table_, context_.view));
      expressions_ = std::move(rules.indexed);
      return {};
    };
    SqlStatus bound = co_await BindNames(std::move(bind), &context_);
    CO_RETURN_IF_ERROR(bound);
  }
  const bool calls = std::ranges::any_of(
      expressions_, [](const Assignment& one) { return CallsRoutines(*one.value); });
  bytes_ = 0;
  size_t count = 0;
  while (count < rows->size() && bytes_ < kComputedBytesPerBatch) {
    Row& row = (*rows)[count++];
    const auto evaluate = [&]() -> SqlStatus {
      for (const Assignment& one : expressions_) {
        ASSIGN_OR_RETURN(row[static_cast<size_t>(one.ordinal)],
                         EvaluateOn(*one.value, row, *context_.eval));
      }
      return {};
    };
    if (calls) {
      std::function<SqlStatus()> repeatable = evaluate;
      SqlStatus computed = co_await EvaluateWithHostCalls(nullptr, context_.eval, nullptr,
                                                          std::move(repeatable), context_.routines);
      CO_RETURN_IF_ERROR(computed);
    } else {
      CO_RETURN_IF_ERROR(evaluate());
    }
    for (const Assignment& one : expressions_) {
      bytes_ += HeapBytesOf(row[static_cast<size_t>(one.ordinal)]);
    }
  }
  *rows = rows->first(count);
  co_return SqlStatus();
}

}  // namespace steno::sql
