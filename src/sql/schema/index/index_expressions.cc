#include "sql/schema/index/index_expressions.h"

#include <algorithm>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/expr/routine_calls.h"
#include "sql/schema/access/privileges.h"

namespace steno::sql {

Task<SqlStatus> IndexExpressions::Compute(std::span<Row> rows) {
  const bool any = std::ranges::any_of(table_.columns, &ColumnDescriptor::only_in_indexes);
  if (!any || rows.empty()) co_return SqlStatus();
  std::function<Task<SqlStatus>()> compute = [this, rows] { return ComputeAsOwner(rows); };
  co_return co_await RunAsOwner(table_.owner, std::move(compute), &context_);
}

Task<SqlStatus> IndexExpressions::ComputeAsOwner(std::span<Row> rows) {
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
  for (Row& row : rows) {
    const auto evaluate = [&]() -> SqlStatus {
      for (const Assignment& one : expressions_) {
        ASSIGN_OR_RETURN(row[static_cast<size_t>(one.ordinal)],
                         EvaluateOn(*one.value, row, *context_.eval));
      }
      return {};
    };
    if (!calls) {
      CO_RETURN_IF_ERROR(evaluate());
      continue;
    }
    std::function<SqlStatus()> repeatable = evaluate;
    SqlStatus computed = co_await EvaluateWithHostCalls(nullptr, context_.eval, nullptr,
                                                        std::move(repeatable), context_.routines);
    CO_RETURN_IF_ERROR(computed);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
