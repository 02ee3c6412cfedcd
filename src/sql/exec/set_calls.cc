#include "sql/exec/set_calls.h"

#include <algorithm>

#include "base/status_macros.h"
#include "sql/exec/calls/routines.h"
#include "sql/types/errors.h"
#include "sql/types/evaluation_scope.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

Datum AsRecord(const FunctionDef& function, const Row& columns) {
  RecordValue record;
  std::vector<Datum> names;
  for (size_t i = 0; i < columns.size(); ++i) {
    record.types.push_back(Type{function.set_types[i]});
    record.values.push_back(columns[i]);
    names.push_back(Datum::String(function.set_columns[i]));
  }
  record.names = Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(names)));
  return Datum::FromRecord(std::move(record));
}

}  // namespace

SqlStatus SetCalls::Open(std::span<const Datum> input, EvalContext& context) {
  running_.clear();
  const EvaluationScope scope;
  for (const Call& call : calls_) {
    Running& running = running_.emplace_back();
    const Expr& expr = *call.expr;
    if (IsRoutineCall(expr)) continue;  // Start() makes it
    if (expr.kind != ExprKind::kFunction || expr.function->set_kernel == nullptr) {
      ASSIGN_OR_RETURN(running.scalar, EvaluateOn(expr, input, context));
      continue;
    }
    std::vector<Datum> args;
    bool has_null = false;
    for (const ExprPtr& arg : expr.args) {
      ASSIGN_OR_RETURN(args.emplace_back(), EvaluateOn(*arg, input, context));
      has_null = has_null || args.back().is_null();
    }
    if (has_null && expr.function->strict) continue;  // no rows
    CallFrame frame{args.data(), args.size(), &expr, context};
    running.generator = expr.function->set_kernel(frame);
    if (context.failed) {
      context.failed = false;
      return std::move(context.error);
    }
  }
  return {};
}

Task<SqlStatus> SetCalls::Start(const Row* input, ExecContext* context, bool as_columns) {
  ExprList exprs;
  for (const Call& call : calls_)
    exprs.insert(exprs.end(), call.expr->args.begin(), call.expr->args.end());
  const Awaited awaited = Awaited::By(exprs);
  std::function<SqlStatus()> open = [&] { return Open(*input, *context->eval); };
  SqlStatus opened = co_await ComputeAwaited(context, awaited, 1, std::move(open));
  CO_RETURN_IF_ERROR(opened);
  for (size_t i = 0; i < calls_.size(); ++i) {
    const Expr* const expr = calls_[i].expr;
    if (!IsRoutineCall(*expr)) continue;
    std::vector<Datum> args;
    std::function<SqlStatus()> compute = [&]() -> SqlStatus {
      args.clear();
      for (const ExprPtr& arg : expr->args) {
        ASSIGN_OR_RETURN(args.emplace_back(), EvaluateOn(*arg, *input, *context->eval));
      }
      return {};
    };
    SqlStatus computed = co_await ComputeAwaited(context, awaited, 1, std::move(compute));
    CO_RETURN_IF_ERROR(computed);
    const bool none = expr->function->strict &&
                      std::ranges::any_of(args, [](const Datum& arg) { return arg.is_null(); });
    if (none) {
      // No rows, or one of NULLs.
      if (expr->function->set_kernel == nullptr) {
        CO_RETURN_IF_ERROR(running_[i].rows.Add(Row(static_cast<size_t>(calls_[i].columns))));
      }
      continue;
    }
    if (context->routines == nullptr) {
      co_return errors::FeatureNotSupported("functions cannot be called in this place");
    }
    CO_ASSIGN_OR_RETURN(running_[i].rows,
                        co_await context->routines->CallRows(expr, std::move(args), as_columns));
    context->eval->FollowSession();
  }
  co_return SqlStatus();
}

SqlResult<bool> SetCalls::Next(Row* row) {
  bool any = false;
  Row values;
  for (size_t i = 0; i < calls_.size(); ++i) {
    Running& running = running_[i];
    const auto columns = static_cast<size_t>(calls_[i].columns);
    if (running.scalar.has_value()) {
      values.push_back(*std::move(running.scalar));
      running.scalar.reset();
      any = true;
      continue;
    }
    Row part;
    if (running.next < running.rows.size()) {
      ASSIGN_OR_RETURN(part, running.rows.Take(running.next++));
      any = true;
    }
    if (running.generator != nullptr) {
      ASSIGN_OR_RETURN(const bool more, running.generator->Next(&part));
      if (!more) running.generator.reset();
      any = any || more;
      if (!more) part.clear();
    }
    const FunctionDef* const function = calls_[i].expr->function;
    if (running.generator != nullptr && columns == 1 && function->set_types.size() > 1) {
      part = {AsRecord(*function, part)};
    }
    part.resize(columns);
    for (Datum& value : part) values.push_back(std::move(value));
  }
  if (!any) return false;
  for (Datum& value : values) row->push_back(std::move(value));
  return true;
}

}  // namespace steno::sql
