#include "sql/binder/query_binder.h"

#include <algorithm>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/locking.h"
#include "sql/binder/place_ctes.h"
#include "sql/binder/query/as_of.h"
#include "sql/binder/query/match_columns.h"
#include "sql/binder/query/sort_direction.h"
#include "sql/binder/query/with_ties.h"
#include "sql/binder/result_name.h"
#include "sql/binder/stored/query_log.h"
#include "sql/types/evaluation_scope.h"

namespace steno::sql {
namespace {

// PostgreSQL's dumps call VALUES by the name that it has there.
bool NamesOutput(const ast::ColumnRef& e) {
  return e.names.size() == 1 || (e.names.size() == 2 && e.names[0] == "*VALUES*");
}

// Returns `e` with `value` in the place of the node `part`. Subtrees without it are shared.
ExprPtr Substitute(const ExprPtr& e, const Expr& part, const ExprPtr& value) {
  if (e.get() == &part) return value;
  for (size_t i = 0; i < e->args.size(); ++i) {
    ExprPtr arg = Substitute(e->args[i], part, value);
    if (arg == e->args[i]) continue;
    auto changed = std::make_shared<Expr>(*e);
    changed->args[i] = std::move(arg);
    return changed;
  }
  return e;
}

}  // namespace

SqlResult<BoundQuery> QueryBinder::BindQuery(const ast::Query& query, const Scope* parent,
                                             Options options) {
  const TreeScope tree(&context_, query.resolved);
  const ColumnId outer =
      std::exchange(first_column_, static_cast<ColumnId>(context_.columns.size()));
  SqlResult<BoundQuery> bound =
      BindAsOf(*query.body, &context_, [&] { return BindClauses(query, parent, options); });
  first_column_ = outer;
  return bound;
}

SqlResult<BoundQuery> QueryBinder::BindClauses(const ast::Query& query, const Scope* parent,
                                               Options options) {
  AbortIfCancelled();
  RETURN_IF_ERROR(CheckColumnCount(query.order_by.size()));
  ASSIGN_OR_RETURN(const size_t pushed, PushWith(query.with, parent));
  SqlResult<BoundQuery> bound = [&]() -> SqlResult<BoundQuery> {
    if (query.body->kind == ast::QueryBodyKind::kSelect) {
      return BindSelect(ast::As<ast::Select>(*query.body), &query, parent, options);
    }
    ASSIGN_OR_RETURN(BoundQuery body, BindBody(*query.body, parent, options));
    const bool values = query.body->kind == ast::QueryBodyKind::kValues;
    const bool from_outside = !options.locking.empty() && !values;
    if (!query.locking.empty() || from_outside) {
      const auto& clause = from_outside ? options.locking[0] : query.locking[0];
      return errors::FeatureNotSupported(
          NameOf(clause.strength) + " " +
          (values ? "cannot be applied to VALUES" : "is not allowed with UNION/INTERSECT/EXCEPT"));
    }
    RETURN_IF_ERROR(OrderByOutput(query, &body));
    RETURN_IF_ERROR(AddLimit(query, Scope(parent), &body.plan));
    return body;
  }();
  if (!bound.has_value()) return bound;
  PopWith(pushed);
  RETURN_IF_ERROR(CheckColumnCount(bound->names.size()));
  return bound;
}

SqlResult<BoundQuery> QueryBinder::BindBody(const ast::QueryBody& body, const Scope* parent,
                                            Options options) {
  switch (body.kind) {
    case ast::QueryBodyKind::kSelect:
      return BindAsOf(body, &context_, [&] {
        return BindSelect(ast::As<ast::Select>(body), nullptr, parent, options);
      });
    case ast::QueryBodyKind::kValues:
      return BindValues(ast::As<ast::Values>(body), parent, options);
    case ast::QueryBodyKind::kSetOperation:
      return BindSetOperation(ast::As<ast::SetOperation>(body), parent);
    case ast::QueryBodyKind::kNested:
      return BindQuery(*ast::As<ast::NestedQuery>(body).query, parent, options);
  }
  return errors::Internal("unknown kind of query");
}

SqlResult<BoundQuery> QueryBinder::BindValues(const ast::Values& values, const Scope* parent,
                                              Options options) {
  Pending pending;
  ExprBinder binder(&context_, parent, this, &pending, {.construct = "VALUES"});
  auto node = std::make_unique<LogicalValues>();
  BoundQuery bound;
  for (const ast::ExprList& row : values.rows) {
    ASSIGN_OR_RETURN(node->rows.emplace_back(), binder.BindValuesRow(row));
    if (node->rows.back().size() != node->rows[0].size()) {
      return errors::SyntaxError("VALUES lists must all be the same length", row[0]->position);
    }
  }
  ExprList all;
  for (size_t c = 0; c < node->rows[0].size(); ++c) {
    ExprList column;
    for (const ExprList& row : node->rows) column.push_back(row[c]);
    DeclaredType type = DeclaredTypeOf(*column[0]);
    const bool correlated = !pending.subqueries.empty();
    if (correlated) all.insert(all.end(), column.begin(), column.end());
    const bool keep = !options.resolve_unknown && column.size() == 1 && !correlated;
    if (!keep) {
      ASSIGN_OR_RETURN(type, UnifyTypes(context_, &column, "VALUES"));
    }
    for (size_t r = 0; r < node->rows.size(); ++r) node->rows[r][c] = column[r];
    bound.names.push_back("column" + std::to_string(c + 1));
    node->columns.push_back(context_.columns.Add(ColumnOfType(bound.names.back(), type)));
  }
  if (context_.log != nullptr) context_.log->rows[&values] = node->rows;
  bound.plan = std::move(node);
  RETURN_IF_ERROR(AttachBefore(&pending, &bound.plan, all));
  return bound;
}

SqlResult<BoundQuery> QueryBinder::BindSetOperation(const ast::SetOperation& operation,
                                                    const Scope* parent) {
  ASSIGN_OR_RETURN(BoundQuery left, BindBody(*operation.left, parent,
                                             {.resolve_unknown = !LeavesOpen(*operation.left)}));
  ASSIGN_OR_RETURN(BoundQuery right, BindBody(*operation.right, parent,
                                              {.resolve_unknown = !LeavesOpen(*operation.right)}));
  ASSIGN_OR_RETURN(const std::vector<Type> types,
                   MatchColumns(&context_, operation, &left.plan, &right.plan));
  if (context_.log != nullptr) {
    context_.log->types[operation.left.get()] = context_.log->types[operation.right.get()] = types;
  }
  auto node = std::make_unique<LogicalSetOp>();
  for (size_t i = 0; i < types.size(); ++i) {
    const DeclaredType one = context_.columns.Get(left.plan->columns[i]).declared();
    const DeclaredType other = context_.columns.Get(right.plan->columns[i]).declared();
    node->columns.push_back(
        context_.columns.Add(ColumnOfType(left.names[i], MergeDeclared(types[i], one, other))));
  }
  node->op = operation.op == ast::SetOperation::Op::kUnion       ? SetOpNode::Op::kUnion
             : operation.op == ast::SetOperation::Op::kIntersect ? SetOpNode::Op::kIntersect
                                                                 : SetOpNode::Op::kExcept;
  node->all = operation.all;
  node->inputs.push_back(std::move(left.plan));
  node->inputs.push_back(std::move(right.plan));
  return BoundQuery{std::move(node), std::move(left.names)};
}

SqlStatus QueryBinder::OrderByOutput(const ast::Query& query, BoundQuery* bound) {
  if (query.order_by.empty()) return {};
  auto sort = std::make_unique<LogicalSort>();
  sort->columns = bound->plan->columns;
  for (const ast::SortItem& item : query.order_by) {
    ColumnId column = -1;
    const ast::Expr& e = *item.expr;
    if (e.kind == ast::ExprKind::kLiteral &&
        ast::As<ast::Literal>(e).type == ast::Literal::Type::kInteger) {
      const std::string& text = ast::As<ast::Literal>(e).text;
      const size_t n = text.size() > 6 ? 0 : static_cast<size_t>(std::stoll(text));
      if (n < 1 || n > bound->names.size()) {
        return errors::Make(sqlstate::kInvalidColumnReference,
                            "ORDER BY position " + text + " is not in select list")
            .At(e.position);
      }
      column = bound->plan->columns[n - 1];
    } else if (e.kind == ast::ExprKind::kColumnRef && NamesOutput(ast::As<ast::ColumnRef>(e))) {
      const std::string& name = ast::As<ast::ColumnRef>(e).names.back();
      const auto it = std::find(bound->names.begin(), bound->names.end(), name);
      if (it == bound->names.end()) return errors::UndefinedColumn(name).At(e.position);
      column = bound->plan->columns[static_cast<size_t>(it - bound->names.begin())];
    } else {
      return errors::FeatureNotSupported("invalid UNION/INTERSECT/EXCEPT ORDER BY clause")
          .WithDetail("Only result column names can be used, not expressions or functions.")
          .WithHint(
              "Add the expression/function to every SELECT, or move the UNION into a FROM clause.")
          .At(StartOf(e));
    }
    if (context_.log != nullptr) {
      const auto at = std::ranges::find(bound->plan->columns, column);
      context_.log->items[&e] = static_cast<size_t>(at - bound->plan->columns.begin());
    }
    ASSIGN_OR_RETURN(const bool descending,
                     IsDescending(item, context_.columns.Get(column).type.id));
    const bool nulls_first = item.nulls == ast::SortItem::Nulls::kDefault
                                 ? descending
                                 : item.nulls == ast::SortItem::Nulls::kFirst;
    sort->keys.push_back({column, descending, nulls_first});
  }
  sort->inputs.push_back(std::move(bound->plan));
  bound->plan = std::move(sort);
  return {};
}

SqlStatus QueryBinder::AddLimit(const ast::Query& query, const Scope& scope, LogicalPtr* plan) {
  if (query.limit == nullptr && query.offset == nullptr) return {};
  auto node = std::make_unique<LogicalLimit>();
  Pending pending;
  const auto bind = [&](const ast::Expr& e, std::string_view name, ExprPtr* out) -> SqlStatus {
    ExprBinder binder(&context_, &scope, this, &pending, {.construct = name});
    ASSIGN_OR_RETURN(ExprPtr value, binder.BindRowIndependent(e));
    ASSIGN_OR_RETURN(*out, CoerceToInt8(context_, std::move(value), name));
    return {};
  };
  if (query.limit != nullptr) RETURN_IF_ERROR(bind(*query.limit, "LIMIT", &node->limit));
  if (query.offset != nullptr) RETURN_IF_ERROR(bind(*query.offset, "OFFSET", &node->offset));
  ExprList counts = {node->limit, node->offset};
  std::erase(counts, nullptr);
  if (query.with_ties) {
    RETURN_IF_ERROR(
        AddLimitWithTies(&context_, node->limit, node->offset, query.order_by.size(), plan));
  } else {
    node->columns = (*plan)->columns;
    node->inputs.push_back(std::move(*plan));
    *plan = std::move(node);
  }
  return AttachBefore(&pending, plan, counts);
}

SqlStatus QueryBinder::AttachBefore(Pending* pending, LogicalPtr* plan, const ExprList& exprs) {
  if (pending->subqueries.empty()) return {};
  auto values = std::make_unique<LogicalValues>();
  values->rows.emplace_back();
  LogicalPtr row = std::move(values);
  RETURN_IF_ERROR(Attach(pending, &row, exprs));
  auto project = std::make_unique<LogicalProject>();
  project->columns = (*plan)->columns;
  for (const ColumnId id : project->columns) project->exprs.push_back(context_.columns.Ref(id));
  Pending none;
  ASSIGN_OR_RETURN(project->inputs.emplace_back(), JoinSides(JoinType::kInner, std::move(row),
                                                             std::move(*plan), nullptr, &none, 0));
  *plan = std::move(project);
  return {};
}

SqlStatus QueryBinder::Attach(Pending* pending, LogicalPtr* plan, const ExprList& exprs) {
  if (pending->subqueries.empty()) return {};
  ExprList copy = exprs;
  return AttachAll(pending, plan, &copy, /*may_rewrite=*/false);
}

SqlStatus QueryBinder::AttachWithConditions(Pending* pending, LogicalPtr* plan,
                                            const std::vector<ExprPtr*>& slots) {
  if (pending->subqueries.empty()) return {};
  ExprList exprs;
  exprs.reserve(slots.size());
  for (const ExprPtr* const slot : slots) exprs.push_back(*slot);
  RETURN_IF_ERROR(AttachAll(pending, plan, &exprs, /*may_rewrite=*/context_.log == nullptr));
  for (size_t i = 0; i < slots.size(); ++i) *slots[i] = std::move(exprs[i]);
  return {};
}

SqlStatus QueryBinder::AttachAll(Pending* pending, LogicalPtr* plan, ExprList* exprs,
                                 bool may_rewrite) {
  std::set<int> used;
  for (const ExprPtr& e : *exprs) CollectColumns(*e, &used);
  const auto is_input = [plan](ColumnId id) {
    return std::ranges::count((*plan)->columns, id) > 0;
  };
  const IsAvailable is_available = [&](ColumnId id) { return id < first_column_ || is_input(id); };
  int height = TreeHeight(**plan);
  int joins = 0;
  const auto add = [&](ColumnId id, PendingSubquery subquery, bool correlated) -> SqlStatus {
    height = std::max(height, TreeHeight(*subquery.plan)) + 1;
    RETURN_IF_ERROR(context_.limits.AddJoin((*plan)->columns.size() + 1, ++joins, height));
    auto apply = std::make_unique<LogicalApply>();
    apply->mode = subquery.mode;
    apply->condition = GuardOf(id, *exprs, is_available);
    apply->correlated = correlated;
    apply->columns = (*plan)->columns;
    apply->columns.push_back(id);
    apply->inputs.push_back(std::move(*plan));
    apply->inputs.push_back(std::move(subquery.plan));
    *plan = std::move(apply);
    return {};
  };
  for (const int id : used) {
    auto node = pending->subqueries.extract(id);
    if (node.empty()) continue;
    const ExprList conditions =
        may_rewrite ? VolatileConditionsBefore(id, *exprs, is_available) : ExprList();
    for (const ExprPtr& condition : conditions) {
      const ColumnInfo info{.name = "(SubPlan)", .type = condition->type};
      auto values = std::make_unique<LogicalValues>();
      values->columns.push_back(context_.columns.Add(info));
      values->rows.push_back({condition});
      const ColumnId column = context_.columns.Add(info);
      for (ExprPtr& e : *exprs) e = Substitute(e, *condition, context_.columns.Ref(column));
      RETURN_IF_ERROR(add(column, {std::move(values)}, /*correlated=*/true));
    }
    const bool correlated = std::ranges::any_of(FreeColumns(*node.mapped().plan), is_input);
    RETURN_IF_ERROR(add(id, std::move(node.mapped()), correlated));
  }
  return {};
}

}  // namespace steno::sql
