#include "sql/binder/query/skipped_rows.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "sql/binder/expr/branch_guard.h"
#include "sql/expr/function.h"

namespace steno::sql {
namespace {

// limit + offset, without overflow. GREATEST turns a NULL offset into 0.
ExprPtr RowsThroughLimit(const ExprPtr& limit, const ExprPtr& offset) {
  const Type type{TypeId::kInt8};
  const auto apply = [&](std::string_view op, const ExprPtr& a, const ExprPtr& b) {
    return MakeFunction(FindOperatorExact(op, type.id, type.id), type, {a, b});
  };
  const auto pick = [&](bool greatest, const ExprPtr& a, const ExprPtr& b) {
    return std::make_shared<const Expr>(
        Expr{.kind = ExprKind::kMinMax, .type = type, .args = {a, b}, .flag = greatest});
  };
  const ExprPtr zero = MakeConstant(type, Datum::Int(0));
  const ExprPtr most = MakeConstant(type, Datum::Int(INT64_MAX));
  const ExprPtr room = apply("-", most, pick(/*greatest=*/true, limit, zero));
  return apply("+", limit, pick(/*greatest=*/false, pick(/*greatest=*/true, offset, zero), room));
}

}  // namespace

void ComputeSkippedRows(LogicalPtr* plan) {
  if ((*plan)->kind != LogicalKind::kProject) return;
  LogicalPtr& input = (*plan)->inputs[0];
  if (input->kind != LogicalKind::kLimit) return;
  auto& below = As<LogicalLimit>(*input);
  const auto is_volatile = [](const ExprPtr& e) { return AnyNode(*e, IsVolatileCall); };
  if (below.offset == nullptr ||
      std::ranges::none_of(As<LogicalProject>(**plan).exprs, is_volatile))
    return;
  auto above = std::make_unique<LogicalLimit>();
  above->columns = (*plan)->columns;
  // The upper node has the limit too, so that a negative limit fails and LIMIT 0 computes no row.
  above->limit = below.limit;
  above->offset = std::exchange(below.offset, nullptr);
  if (below.limit == nullptr) {
    input = std::exchange(below.inputs[0], nullptr);
  } else {
    below.limit = RowsThroughLimit(above->limit, above->offset);
  }
  above->inputs.push_back(std::move(*plan));
  *plan = std::move(above);
}

}  // namespace steno::sql
