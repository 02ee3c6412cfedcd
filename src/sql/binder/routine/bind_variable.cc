// Variables of functions in expressions: see variables.h.
#include <utility>

#include "sql/binder/expr_binder.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/routine/variables.h"
#include "sql/binder/stored/lookups.h"
#include "sql/expr/routine_calls.h"

namespace steno::sql {
namespace {

// The statement gets the parameters that the expression consists of.
void UseParameters(const Expr& e, BindContext* context) {
  if (e.kind == ExprKind::kParameter) {
    const auto index = static_cast<size_t>(e.index);
    if (context->parameters.types.size() <= index) context->parameters.types.resize(index + 1);
    context->parameters.types[index] = e.type;
  }
  for (const ExprPtr& arg : e.args) UseParameters(*arg, context);
}

ExprPtr AtPosition(const ExprPtr& value, int position, const Pending* pending) {
  // A copy would lose the written form of an inlined call's argument.
  if (pending != nullptr && pending->written.Find(value) != nullptr) return value;
  auto copy = std::make_shared<Expr>(*value);
  copy->position = position;
  return copy;
}

}  // namespace

SqlResult<ExprPtr> ExprBinder::FindVariable(const ast::ColumnRef& e) {
  using enum Reference::Kind;
  if (context_.variables == nullptr || e.names.empty()) return ExprPtr();
  VariableNames::Place place;
  if (e.resolved != nullptr) {
    const Reference* const stored = e.resolved->Find(kParameter);
    if (stored == nullptr) return ExprPtr();
    place = {static_cast<int>(stored->id), stored->part != 0};
  } else {
    ASSIGN_OR_RETURN(const ExprPtr found, context_.variables->Find(e.names));
    if (found == nullptr) return ExprPtr();
    if (context_.resolutions == nullptr) {
      UseParameters(*found, &context_);
      return AtPosition(found, e.position, pending_);
    }
    place = context_.variables->PlaceOf(e.names);
    NoteResolved(context_, e.resolved,
                 {kParameter, static_cast<uint32_t>(place.number), place.has_field ? 1U : 0U});
  }
  ASSIGN_OR_RETURN(ExprPtr value, FindArgument(place.number, e.position));
  if (value == nullptr || !place.has_field) return value;
  return SelectField(value, e.names.back(), e.resolved, e.position);
}

SqlResult<ExprPtr> ExprBinder::FindArgument(int number, int position) {
  if (context_.variables == nullptr) return ExprPtr();
  ASSIGN_OR_RETURN(const ExprPtr found, context_.variables->FindParameter(number));
  if (found == nullptr) return ExprPtr();
  UseParameters(*found, &context_);
  return AtPosition(found, position, pending_);
}

// In a SQL function, a table's row and an ambiguous column also come before a parameter.
SqlResult<bool> ExprBinder::HidesParameter(const ast::ColumnRef& e, const SqlError& not_a_column) {
  if (e.is_stored || context_.variables->conflict() != VariableNames::Conflict::kColumn)
    return false;
  if (not_a_column.sqlstate == sqlstate::kAmbiguousColumn) return true;
  return e.names.size() == 1 && FindTable(e.names[0]) != nullptr;
}

// `column`: what the name stands for without variables.
SqlResult<ExprPtr> ExprBinder::ChooseVariable(const ast::ColumnRef& e, bool is_column) {
  using Conflict = VariableNames::Conflict;
  const Conflict conflict = context_.variables->conflict();
  if (is_column && conflict == Conflict::kColumn) return ExprPtr();
  SqlResult<ExprPtr> variable = FindVariable(e);
  if (!is_column || conflict == Conflict::kVariable) return variable;
  if (!variable.has_value() || *variable == nullptr) return ExprPtr();
  return errors::AmbiguousColumn(e.names.back())
      .WithDetail("It could refer to either a PL/pgSQL variable or a table column.")
      .At(e.position);
}

SqlResult<std::vector<ExprBinder::NamedField>> ExprBinder::BindRecordFields(
    const ast::ColumnRef& e) {
  const bool is_own_row = FindResolved(e.resolved, Reference::Kind::kOwnRow) != nullptr;
  ASSIGN_OR_RETURN(const ExprPtr record, is_own_row ? BindOwnRow(e) : FindVariable(e));
  if (record == nullptr) return std::vector<NamedField>();
  return SelectFields(record, e.resolved, e.position);
}

// Null: there are no rows of that name.
SqlResult<std::optional<BoundFrom>> QueryBinder::BindVariableRows(const ast::TableName& ref) {
  std::optional<VariableNames::Rows> rows;
  if (context_.variables != nullptr) rows = context_.variables->FindRows(ref.name.name);
  if (!rows.has_value()) return std::optional<BoundFrom>();
  UseParameters(*rows->number, &context_);
  const std::string& alias = ref.alias.name.empty() ? ref.name.name : ref.alias.name;
  auto scan = std::make_unique<LogicalFunctionScan>();
  scan->alias = alias;
  for (size_t i = 0; i < rows->names.size(); ++i) {
    scan->columns.push_back(
        context_.columns.Add(ColumnOfType(rows->names[i], rows->types[i], alias)));
  }
  scan->calls.push_back(
      {MakeFunction(TransitionRowsFunction(), Type{TypeId::kRecord}, {rows->number}),
       static_cast<int>(rows->names.size())});
  ASSIGN_OR_RETURN(BoundFrom out, Derived(BoundQuery{std::move(scan), std::move(rows->names)},
                                          alias, ref.alias.columns, ref.position));
  return std::optional(std::move(out));
}

}  // namespace steno::sql
