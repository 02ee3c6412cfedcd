#include "sql/binder/query/function_columns.h"

#include <utility>

#include "sql/binder/expr/declared_types.h"
#include "sql/binder/expr/domain.h"

namespace steno::sql {

SqlStatus CheckFieldsOfColumns(BindContext* context, const std::vector<ColumnId>& columns,
                               LogicalPtr* plan) {
  ExprList checks;
  for (const ColumnId id : columns) {
    const ExprPtr value = context->columns.Ref(id);
    ASSIGN_OR_RETURN(ExprPtr checked, CheckedFields(*context, value));
    if (checked != value) checks.push_back(AsCondition(std::move(checked)));
  }
  if (checks.empty()) return {};
  auto filter = std::make_unique<LogicalFilter>();
  filter->columns = (*plan)->columns;
  filter->predicate = MakeAnd(std::move(checks));
  filter->inputs.push_back(std::move(*plan));
  *plan = std::move(filter);
  return {};
}

SqlResult<bool> ExpandRowColumn(BindContext* context, const ExprBinder& binder, const Expr& call,
                                const std::string& alias, BoundQuery* rows) {
  const ColumnId row = rows->plan->columns[0];
  if (!IsRowType(context->columns.Get(row).type.id)) return false;
  KeepRowShape(context, call, row);
  if (!IsComposite(call.type.id) && !context->row_shapes.contains(row)) return false;
  if (context->resolutions != nullptr) {
    return Unsupported("in FROM of a stored query, a row that is a single result is", call.position)
        .WithHint("Declare the function with RETURNS and the type of the row.");
  }
  ASSIGN_OR_RETURN(const auto fields, binder.FieldsOf(context->columns.Ref(row), call.position));
  auto project = std::make_unique<LogicalProject>();
  std::vector<std::string> names;
  for (const ExprBinder::NamedField& field : fields) {
    names.push_back(field.name);
    project->exprs.push_back(field.value);
    project->columns.push_back(
        context->columns.Add(ColumnOfType(field.name, DeclaredTypeOf(*field.value), alias)));
  }
  for (size_t i = 1; i < rows->names.size(); ++i) {
    names.push_back(rows->names[i]);
    project->exprs.push_back(context->columns.Ref(rows->plan->columns[i]));
    project->columns.push_back(rows->plan->columns[i]);
  }
  project->inputs.push_back(std::move(rows->plan));
  *rows = {std::move(project), std::move(names)};
  return true;
}

}  // namespace steno::sql
