#include <algorithm>
#include <array>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/user_operators.h"
#include "sql/binder/expr_binder.h"
#include "sql/binder/place_ctes.h"
#include "sql/binder/query_binder.h"
#include "sql/expr/function.h"
#include "sql/expr/routine_calls.h"
#include "sql/expr/row_in.h"
#include "sql/parser/ast_print.h"
#include "sql/types/compare.h"

namespace steno::sql {
namespace {

using SubqueryType = ast::SubqueryExpr::Type;

// What the subquery gives: one value, whether there is a row, or an array of its column, which IN,
// ANY and ALL then search.
ApplyNode::Mode ModeOf(SubqueryType type) {
  switch (type) {
    case SubqueryType::kScalar:
      return ApplyNode::Mode::kScalar;
    case SubqueryType::kExists:
      return ApplyNode::Mode::kExists;
    case SubqueryType::kArray:
    case SubqueryType::kIn:
    case SubqueryType::kAny:
    case SubqueryType::kAll:
      return ApplyNode::Mode::kArray;
  }
  return ApplyNode::Mode::kScalar;
}

bool HasEffects(const LogicalNode& node) {
  bool found = false;
  ForEachExpr(node, [&](const ExprPtr& e) {
    found = found || (e != nullptr && AnyNode(*e, IsVolatileCall));
  });
  return found ||
         std::ranges::any_of(node.inputs, [](const LogicalPtr& in) { return HasEffects(*in); });
}

// Includes the hidden columns that system columns are computed from.
bool HasColumn(const Scope& scope, ColumnId id) {
  return std::ranges::count(scope.columns(), id, &ScopeColumn::id) > 0 ||
         std::ranges::any_of(scope.tables(), [id](const ScopeTable& table) {
           return id == table.present || table.IsGroupedConstant(id) ||
                  (table.stored != nullptr && id >= table.first &&
                   id - table.first < std::ssize(table.stored->columns));
         });
}

SqlError NoSubqueryIn(std::string_view construct, int position) {
  const bool several = construct.ends_with(" expressions") || construct.ends_with(" constraints") ||
                       construct.ends_with(" predicates");
  if (several) construct.remove_suffix(1);
  return errors::FeatureNotSupported("cannot use subquery in " + std::string(construct))
      .At(position);
}

// `subquery` is the last result of PlaceSubquery.
void MarkSearched(const Expr& subquery, BindContext* context) {
  if (subquery.kind == ExprKind::kExecParam) context->subplans.init_plans.back().is_searched = true;
}

// Skips the clauses that can neither have nor repeat a key of GROUP BY or of a window. The type
// tells a subquery that is read as a row from the same one as a single value.
void NoteSubquery(const ast::SubqueryExpr& e, const ExprPtr& value,
                  const ExprBinder::Options& options, Pending* pending) {
  if (options.allow_aggregates || options.allow_sets)
    pending->repeated.Note(ToSql(e) + FormatType(value->type), value);
}

}  // namespace

ExprPtr ExprBinder::PlaceSubquery(LogicalPtr plan, ApplyNode::Mode mode, Type type, int position) {
  // An init plan runs whether its branch is taken or not. One with effects becomes a column
  // instead, which a guard can skip (branch_guard.h), and which also runs only once.
  const bool may_wait = branch_depth_ > 0 && context_.places.empty() &&
                        (options_.construct == "SELECT" || options_.construct == "WHERE");
  const bool stands_alone = FreeColumns(*plan).empty();
  if (stands_alone && !(may_wait && HasEffects(*plan))) {
    const int param = context_.subplans.exec_params++;
    context_.subplans.init_plans.push_back({std::move(plan), mode, param});
    return MakeExecParam(param, type);
  }
  // LATERAL and recursion run the query around it many times.
  if (stands_alone) plan = KeptForOuterRow(std::move(plan), "subquery");
  const ColumnId id = context_.columns.Add({.name = "(SubPlan)", .table = {}, .type = type});
  pending_->subqueries[id] = {std::move(plan), mode};
  auto ref = std::make_shared<Expr>(*context_.columns.Ref(id));
  ref->position = position;
  return ref;
}

SqlResult<BoundQuery> ExprBinder::BindInside(const ast::Query& query) {
  context_.places.push_back({scope_, this});
  SqlResult<BoundQuery> bound = queries_->BindQuery(query, scope_);
  context_.places.pop_back();
  return bound;
}

SqlResult<ExprPtr> ExprBinder::BindRowIndependent(const ast::Expr& e) {
  options_.prefers_variables = true;
  ASSIGN_OR_RETURN(ExprPtr bound, Bind(e));
  const auto is_own = [this](ColumnId id) { return scope_ != nullptr && HasColumn(*scope_, id); };
  int position = 0;
  const bool varies = AnyNode(*bound, [&](const Expr& node) {
    if (node.kind != ExprKind::kColumn) return false;
    position = node.position;
    const auto subquery = pending_->subqueries.find(node.index);
    if (subquery == pending_->subqueries.end()) return is_own(node.index);
    return std::ranges::any_of(FreeColumns(*subquery->second.plan), is_own);
  });
  if (varies) {
    return errors::Make(
               sqlstate::kInvalidColumnReference,
               "argument of " + std::string(options_.construct) + " must not contain variables")
        .At(position);
  }
  const bool is_count = options_.construct == "LIMIT" || options_.construct == "OFFSET";
  const bool is_computed = CallsRoutines(*bound) || (is_count && AnyNode(*bound, IsVolatileCall));
  if (context_.log != nullptr || !is_computed) return bound;
  // The operators that take such a value cannot wait for a function, and WITH TIES reads it for
  // each row. So a subquery computes it.
  auto values = std::make_unique<LogicalValues>();
  values->rows.emplace_back();
  auto project = std::make_unique<LogicalProject>();
  RETURN_IF_ERROR(
      queries_->Attach(pending_, &project->inputs.emplace_back(std::move(values)), {bound}));
  project->exprs = {bound};
  project->columns = {context_.columns.Add({.name = "?column?", .type = bound->type})};
  const bool may_repeat =
      context_.subplans.work_tables > 0 || (scope_ != nullptr && scope_->parent() != nullptr);
  if (may_repeat && AnyNode(*bound, IsVolatileCall)) {
    // Unlike an init plan, it gets a new value in each run of its query.
    const ColumnId id = context_.columns.Add({.name = "(SubPlan)", .type = bound->type});
    pending_->subqueries[id] = {std::move(project)};
    return context_.columns.Ref(id);
  }
  return PlaceSubquery(std::move(project), ApplyNode::Mode::kScalar, bound->type, e.position);
}

SqlStatus ExprBinder::CheckSubqueryWidth(size_t width, size_t wanted, int position) {
  if (width == wanted) return {};
  return errors::SyntaxError(
      std::string("subquery has too ") + (width < wanted ? "few" : "many") + " columns", position);
}

SqlResult<ExprList> ExprBinder::BindOnlyRow(const ast::SubqueryExpr& e) {
  if (queries_ == nullptr) return NoSubqueryIn(options_.construct, e.position);
  ASSIGN_OR_RETURN(BoundQuery query, BindInside(*e.query));
  const std::vector<ColumnId> columns = query.plan->columns;
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = Type{TypeId::kRecord};
  for (const ColumnId id : columns) row->args.push_back(context_.columns.Ref(id));
  auto project = std::make_unique<LogicalProject>();
  project->columns = {context_.columns.Add({.name = "row", .table = {}, .type = row->type})};
  project->exprs = {row};
  project->inputs.push_back(std::move(query.plan));
  const ExprPtr whole =
      PlaceSubquery(std::move(project), ApplyNode::Mode::kScalar, row->type, e.position);
  NoteSubquery(e, whole, options_, pending_);
  ExprList fields;
  for (size_t i = 0; i < columns.size(); ++i) {
    auto field = std::make_shared<Expr>();
    field->kind = ExprKind::kField;
    field->type = row->args[i]->type;
    field->domain = row->args[i]->domain;
    field->collation = row->args[i]->collation;
    field->args = {whole};
    field->index = static_cast<int>(i);
    field->name = query.names[i];
    fields.push_back(std::move(field));
  }
  return fields;
}

// 0A000 if the comparison of the two means a user-defined operator.
static SqlStatus CheckBuiltinComparison(const ast::SubqueryExpr& e, const ExprList& pair,
                                        BindContext* context, ExprBinder* binder) {
  ASSIGN_OR_RETURN(const bool is_own,
                   e.type == SubqueryType::kIn
                       ? UserOperator(context, binder, "=", e.position).Find(pair)
                       : UserOperator(context, binder, &e.op, e.position).Find(pair));
  if (!is_own) return {};
  return Unsupported("a user-defined operator over a subquery is", e.position)
      .WithHint("Use EXISTS.");
}

// (a, b) IN (SELECT ...), ANY, ALL: the subquery's rows become row values, the result an array of
// them, which RowInFunction searches. ALL holds if the opposite holds for none.
SqlResult<ExprPtr> ExprBinder::CompareWithRows(const ast::SubqueryExpr& e, ExprList args,
                                               BoundQuery query) {
  const bool none = e.type == SubqueryType::kAll;
  std::string_view op = e.type == SubqueryType::kIn ? std::string_view("=") : e.op.name;
  if (RowInFunction(op) == nullptr) {
    return Unsupported("this comparison of a row with a subquery is", e.position);
  }
  if (none) op = FindOperatorExact(op, TypeId::kInt4, TypeId::kInt4)->negator;
  const std::vector<ColumnId> columns = query.plan->columns;
  RETURN_IF_ERROR(CheckSubqueryWidth(columns.size(), args.size(), e.position));
  auto row = std::make_shared<Expr>();
  row->kind = ExprKind::kRow;
  row->type = Type{TypeId::kRecord};
  for (size_t i = 0; i < args.size(); ++i) {
    ExprList pair = {args[i], context_.columns.Ref(columns[i])};
    RETURN_IF_ERROR(CheckBuiltinComparison(e, pair, &context_, this));
    const std::array<TypeId, 2> types = {pair[0]->type.id, pair[1]->type.id};
    ASSIGN_OR_RETURN(const ResolvedCall equal,
                     WithPosition(ResolveOperatorCall("=", types), e.position));
    // The common type can differ from the operator's: real and integer compare as float8.
    for (size_t side = 0; side < 2 && !IsRowType(equal.params[0]) && types[0] != types[1]; ++side) {
      TypeId wanted = equal.params[side];
      // As the common type, `name` would cut the other side.
      if (wanted == TypeId::kName && equal.params[1 - side] != wanted) wanted = TypeId::kText;
      ASSIGN_OR_RETURN(pair[side], CoerceArgument(context_, pair[side], wanted));
    }
    ASSIGN_OR_RETURN(const DeclaredType type, UnifyTypes(context_, &pair, "IN"));
    if (!IsComparable(type.base.id)) {
      return Unsupported("this comparison of a row with a subquery is", e.position);
    }
    args[i] = std::move(pair[0]);
    row->args.push_back(std::move(pair[1]));
  }
  auto project = std::make_unique<LogicalProject>();
  project->columns = {context_.columns.Add({.name = "row", .table = {}, .type = row->type})};
  project->exprs = {std::move(row)};
  project->inputs.push_back(std::move(query.plan));
  args.push_back(PlaceSubquery(std::move(project), ApplyNode::Mode::kArray,
                               Type{TypeId::kRecordArray}, e.position));
  MarkSearched(*args.back(), &context_);
  NoteSubquery(e, args.back(), options_, pending_);
  ExprPtr in = MakeFunction(RowInFunction(op), Type{TypeId::kBool}, std::move(args), e.position);
  return e.negated || none ? MakeNot(std::move(in)) : in;
}

SqlResult<ExprPtr> ExprBinder::BindSubquery(const ast::SubqueryExpr& e) {
  if (queries_ == nullptr) return NoSubqueryIn(options_.construct, e.position);
  const bool row = e.operand != nullptr && e.operand->kind == ast::ExprKind::kRow;
  if (row) {
    ASSIGN_OR_RETURN(ExprList args, BindFields(ast::As<ast::RowExpr>(*e.operand)));
    ASSIGN_OR_RETURN(BoundQuery query, BindInside(*e.query));
    return CompareWithRows(e, std::move(args), std::move(query));
  }
  ExprPtr operand;
  if (e.operand != nullptr) {
    ASSIGN_OR_RETURN(operand, Bind(*e.operand));
  }
  ASSIGN_OR_RETURN(BoundQuery query, BindInside(*e.query));
  const ApplyNode::Mode mode = ModeOf(e.type);
  const size_t width = query.plan->columns.size();
  if (mode != ApplyNode::Mode::kExists && width != 1) {
    const bool many = e.operand != nullptr;
    return errors::SyntaxError(
        many ? "subquery has too many columns" : "subquery must return only one column",
        e.position);
  }
  if (e.type == SubqueryType::kScalar) context_.star_names[&e] = query.names[0];
  DeclaredType declared{Type{TypeId::kBool}};
  Type& type = declared.base;
  if (mode != ApplyNode::Mode::kExists) {
    declared = context_.columns.Get(query.plan->columns[0]).declared();
    if (operand != nullptr && IsTrueArray(type.id)) {
      // There are no arrays of arrays, so each becomes a row of one field.
      return CompareWithRows(e, {std::move(operand)}, std::move(query));
    }
    if (operand != nullptr)
      RETURN_IF_ERROR(CheckBuiltinComparison(e, {operand, MakeNull(type)}, &context_, this));
    const bool nests_arrays = e.type == SubqueryType::kArray && IsTrueArray(type.id);
    if (nests_arrays) declared.domain = 0;
    if (mode == ApplyNode::Mode::kArray && !nests_arrays) {
      const TypeId array = ArrayOf(type.id);
      if (array == TypeId::kInvalid) {
        return Unsupported("a set of values of type " + FormatType(type) + " is", e.position);
      }
      declared.domain = ArrayDomain(declared);
      type = Type{array};
    }
  }
  ExprPtr result =
      DeclaredAs(PlaceSubquery(std::move(query.plan), mode, type, e.position), declared);
  if (operand != nullptr) MarkSearched(*result, &context_);
  NoteSubquery(e, result, options_, pending_);
  switch (e.type) {
    case SubqueryType::kScalar:
    case SubqueryType::kArray:
      return result;
    case SubqueryType::kExists:
      return e.negated ? MakeNot(std::move(result)) : result;
    case SubqueryType::kIn: {
      ASSIGN_OR_RETURN(ExprPtr in, MakeQuantified("=", std::move(operand), std::move(result), false,
                                                  e.position));
      return e.negated ? MakeNot(std::move(in)) : in;
    }
    case SubqueryType::kAny:
    case SubqueryType::kAll:
      return MakeQuantified(e.op.name, std::move(operand), std::move(result),
                            e.type == SubqueryType::kAll, e.position);
  }
  return errors::Internal("unknown kind of subquery");
}

}  // namespace steno::sql
