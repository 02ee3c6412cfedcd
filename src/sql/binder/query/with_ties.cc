#include "sql/binder/query/with_ties.h"

#include <limits>
#include <utility>

#include "sql/expr/aggregates/window_function.h"
#include "sql/expr/function.h"

namespace steno::sql {
namespace {

constexpr Type kInt8{TypeId::kInt8};

// The sort whose order the rows have; null: there is none.
const LogicalSort* SortOf(const LogicalNode& plan) {
  const LogicalNode* node = &plan;
  while (node->kind == LogicalKind::kLock || node->kind == LogicalKind::kDistinct ||
         node->kind == LogicalKind::kProjectSet) {
    node = node->inputs[0].get();
  }
  return node->kind == LogicalKind::kSort ? &As<LogicalSort>(*node) : nullptr;
}

ExprPtr Apply(std::string_view op, ExprPtr a, ExprPtr b, TypeId result) {
  const FunctionDef* const function = FindOperatorExact(op, kInt8.id, kInt8.id);
  return MakeFunction(function, Type{result}, {std::move(a), std::move(b)});
}

ExprPtr OrElse(ExprPtr value, int64_t otherwise) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCoalesce;
  out->type = kInt8;
  out->args = {std::move(value), MakeConstant(kInt8, Datum::Int(otherwise))};
  return out;
}

// LIMIT refuses a negative number, and 0 must not return the ties of rows that OFFSET skips.
ExprPtr UnlessPositive(const ExprPtr& limit) {
  auto out = std::make_shared<Expr>();
  out->kind = ExprKind::kCase;
  out->type = kInt8;
  out->args = {Apply("<=", limit, MakeConstant(kInt8, Datum::Int(0)), TypeId::kBool), limit,
               MakeNull(kInt8)};
  return out;
}

}  // namespace

SqlStatus AddLimitWithTies(BindContext* context, ExprPtr limit, ExprPtr offset, size_t keys,
                           LogicalPtr* plan) {
  const LogicalSort* const sort = SortOf(**plan);
  if (sort == nullptr) {
    return errors::Make(sqlstate::kSyntaxError,
                        "WITH TIES cannot be specified without ORDER BY clause");
  }
  ASSIGN_OR_RETURN(const ResolvedWindowFunction rank, ResolveWindowFunction("rank", {}));
  auto window = std::make_unique<LogicalWindow>();
  window->columns = (*plan)->columns;
  window->columns.push_back(context->columns.Add({.name = "rank", .table = {}, .type = kInt8}));
  window->order = sort->keys;
  if (keys > 0) window->order.resize(keys);
  WindowCall& call = window->calls.emplace_back();
  call.function = rank.function;
  call.call.type = kInt8;
  window->inputs.push_back(std::move(*plan));

  auto filter = std::make_unique<LogicalFilter>();
  filter->columns = window->columns;
  ExprPtr place = context->columns.Ref(window->columns.back());
  if (offset != nullptr) place = Apply("-", std::move(place), OrElse(offset, 0), kInt8.id);
  filter->predicate = Apply("<=", std::move(place),
                            OrElse(limit, std::numeric_limits<int64_t>::max()), TypeId::kBool);
  filter->inputs.push_back(std::move(window));

  auto rest = std::make_unique<LogicalLimit>();
  rest->columns = filter->columns;
  rest->limit = UnlessPositive(limit);
  rest->offset = std::move(offset);
  rest->inputs.push_back(std::move(filter));
  auto project = std::make_unique<LogicalProject>();
  project->columns = rest->columns;
  project->columns.pop_back();
  for (const ColumnId id : project->columns) project->exprs.push_back(context->columns.Ref(id));
  project->inputs.push_back(std::move(rest));
  *plan = std::move(project);
  return {};
}

}  // namespace steno::sql
