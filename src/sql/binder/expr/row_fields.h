// The fields of whole rows and of other composite values: their names, their order, and how a
// stored tree keeps them. Internal to the module.
#pragma once

#include <vector>

#include "sql/binder/expr_binder.h"
#include "sql/binder/stored/lookups.h"

namespace steno::sql {

ExprPtr NamedRow(ExprList fields, std::vector<Datum> names, int position,
                 Type type = Type{TypeId::kRecord});

// Returns the row type of the table or view that has exactly these columns, or else record.
SqlResult<Type> TypeOfWholeRow(const BindContext& context, const std::vector<ScopeColumn>& columns);

// Returns the fields of the record that a user's function returns; none if they are not known.
// Calls of a polymorphic function differ in them.
SqlResult<std::vector<RoutineField>> FieldsOfCall(const BindContext& context, const Expr& call);

// While a tree is being defined: the origin of each field of the row, or none if they have only
// names that never change.
SqlResult<std::vector<Reference>> OriginsOfFields(const BindContext& context, const Expr& value);

// Notes the fields at the positions from `first` to `end` in the list of `node`.
SqlStatus NoteFields(const BindContext& context, const ast::Resolution& node, const Expr& row,
                     const std::vector<ExprBinder::NamedField>& fields, size_t first, size_t end);

// Returns the whole row with the columns in the order that a stored tree has, and then newer ones.
ExprPtr InStoredOrder(const ExprPtr& value, const Resolved& node);

void NoteWholeRow(const BindContext& context, const ast::Resolution& node, const ScopeTable* table,
                  const std::vector<Datum>& names);

// A column that has come to share its name with an alias gets a suffix.
std::string DistinctFieldName(const ScopeColumn& column, const std::vector<ScopeColumn>& row);

// Whether the expression must not be evaluated once for each field of a row.
bool HasVolatileCall(const Expr& e);

}  // namespace steno::sql
