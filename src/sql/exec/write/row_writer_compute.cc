// What a RowWriter computes of a row: its version, generated columns and index expressions.
#include <algorithm>
#include <utility>

#include "sql/exec/calls/host_call_tape.h"
#include "sql/exec/calls/routines.h"
#include "sql/exec/row_writer.h"

namespace steno::sql {
namespace {

SqlStatus Assign(const Assignment& assignment, EvalContext* eval, Row* row) {
  ASSIGN_OR_RETURN(Datum value, EvaluateOn(*assignment.value, *row, *eval));
  (*row)[static_cast<size_t>(assignment.ordinal)] = std::move(value);
  return {};
}

bool FollowsFrom(const Assignment& generated, const std::vector<int>& assigned) {
  const auto is_assigned = [&assigned](const Expr& e) {
    return e.kind == ExprKind::kColumn && std::ranges::count(assigned, e.index) > 0;
  };
  return std::ranges::count(assigned, generated.ordinal) > 0 ||
         AnyNode(*generated.value, is_assigned);
}

}  // namespace

SqlStatus RowWriter::Compute(Row* row, const std::vector<int>* assigned) const {
  if (version_ordinal_ >= 0) {
    (*row)[static_cast<size_t>(version_ordinal_)] =
        version_ == RowVersion::kNone ? Datum::Null() : Datum::Int(static_cast<int64_t>(version_));
  }
  if (partitions_ != nullptr) return partitions_->Compute(row, assigned);
  for (const Assignment& generated : rules_->computed) {
    const bool stays = assigned != nullptr && !FollowsFrom(generated, *assigned) &&
                       !table_->columns[static_cast<size_t>(generated.ordinal)].is_virtual;
    if (!stays) RETURN_IF_ERROR(Assign(generated, context_->eval, row));
  }
  for (const Assignment& one : rules_->indexed) RETURN_IF_ERROR(Assign(one, context_->eval, row));
  return {};
}

SqlStatus RowWriter::Compute(std::vector<Row>* rows) const {
  for (Row& row : *rows) RETURN_IF_ERROR(Compute(&row));
  return {};
}

Task<SqlStatus> RowWriter::WithCalls(std::function<SqlStatus()> compute) const {
  return EvaluateWithHostCalls(nullptr, context_->eval, nullptr, std::move(compute),
                               context_->routines);
}

Task<SqlStatus> RowWriter::ComputeWithCalls(std::vector<Row>* rows,
                                            const std::vector<int>* assigned) const {
  for (Row& row : *rows) {
    if (!calls_) {
      CO_RETURN_IF_ERROR(Compute(&row, assigned));
      continue;
    }
    std::function<SqlStatus()> compute = [&] { return Compute(&row, assigned); };
    SqlStatus computed = co_await WithCalls(std::move(compute));
    CO_RETURN_IF_ERROR(computed);
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
