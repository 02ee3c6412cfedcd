#include "sql/binder/stored/row_query.h"

#include "sql/binder/stored/open.h"
#include "sql/catalog/trees/tree_codec.h"
#include "sql/expr/routine_calls.h"
#include "sql/parser/parser.h"

namespace steno::sql {

BindingStored::BindingStored(BindContext* context, DescriptorId user, DescriptorId relation)
    : context_(*context),
      unnoted_(context),
      user_(std::exchange(context->user, user)),
      uses_(std::exchange(context->access.uses, {})),
      places_(std::exchange(context->places, {})),
      variables_(std::exchange(context->variables, nullptr)) {
  context_.limits.secured_tables.push_back(relation);
}

BindingStored::~BindingStored() {
  context_.limits.secured_tables.pop_back();
  context_.variables = variables_;
  context_.places = std::move(places_);
  for (RelationUse& use : context_.access.uses)
    context_.access.policy_uses.push_back(std::move(use));
  context_.access.uses = std::move(uses_);
  context_.user = user_;
}

std::set<ColumnId> ColumnsUsedBy(const Expr& bound, const Pending& pending) {
  std::set<ColumnId> used;
  CollectColumns(bound, &used);
  for (const auto& [column, subquery] : pending.subqueries) used.merge(FreeColumns(*subquery.plan));
  return used;
}

SqlResult<ExprPtr> QueryForEachRow(const ast::Expr& value, Type type, const RowOfQuery& row,
                                   uint32_t call) {
  ExprList args(1);
  std::string columns;
  for (const ExprBinder::NamedField& column : row.fields) {
    if (args.size() > 1) columns += ", ";
    columns += "$" + std::to_string(args.size()) + " AS " + QuoteIdentifier(column.name);
    args.push_back(column.value);
  }
  // AND converts a condition as the binder has done.
  const bool is_condition = type.id == TypeId::kBool;
  ASSIGN_OR_RETURN(const std::vector<ParsedStatement> parsed,
                   Parse(std::string(is_condition ? "SELECT NULL AND true" : "SELECT NULL") +
                             " FROM (SELECT " + columns + ") AS " + QuoteIdentifier(row.alias),
                         TextOrigin::kInternal));
  ast::Statement& statement = *parsed[0].statement;
  auto& select = ast::As<ast::Select>(*ast::As<ast::SelectStatement>(statement).query->body);
  ast::ExprPtr& item = select.items[0].expr;
  ast::ExprPtr& place = is_condition ? ast::As<ast::BoolExpr>(*item).args[0] : item;
  ASSIGN_OR_RETURN(place, CopyOfExpression(value));
  if (value.resolved != nullptr)
    select.from[0]->resolved =
        std::make_shared<Resolved>(Resolved{value.resolved->answers, row.names});
  ASSIGN_OR_RETURN(const StoredSql query,
                   EncodeTree(StoredSql::Form::kQuery, {.statements = {&statement}}, nullptr));
  args[0] = MakeConstant(Type{TypeId::kText},
                         Datum::String(ShownTextOf(statement) + ";" + query.bytes()));
  return MakeRoutineCall({.oid = call}, "policy", RoutineFunction(/*strict=*/false, false), type,
                         std::move(args), 0);
}

}  // namespace steno::sql
