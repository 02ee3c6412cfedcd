#include "sql/binder/stored/row_query.h"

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

ExprPtr QueryForEachRow(const std::string& text, Type type, const std::string& alias,
                        const std::vector<ExprBinder::NamedField>& row, uint32_t call) {
  ExprList args(1);
  std::string columns;
  for (const ExprBinder::NamedField& column : row) {
    if (args.size() > 1) columns += ", ";
    columns += "$" + std::to_string(args.size()) + " AS " + QuoteIdentifier(column.name);
    args.push_back(column.value);
  }
  const std::string query =
      "SELECT " + text + " FROM (SELECT " + columns + ") AS " + QuoteIdentifier(alias);
  args[0] = MakeConstant(Type{TypeId::kText}, Datum::String(query));
  return MakeRoutineCall({.oid = call}, "policy", RoutineFunction(/*strict=*/false, false), type,
                         std::move(args), 0);
}

}  // namespace steno::sql
