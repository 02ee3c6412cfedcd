// Conversions of the rows of relations. Internal to the module.
#pragma once

#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/parser/ast.h"
#include "sql/types/own_types.h"

namespace steno::sql {

// Whether a row of the relation converts to the composite type, or arrays of them to each other:
// only to the type of a table that it is a partition of, or that CREATE TABLE .. OF names.
SqlResult<bool> RowConvertsTo(const BindContext& context, DescriptorId relation, TypeId target);

// For a system relation, which has no row type: NULL::t and ROW(..)::t are records with the names
// and the types of t's columns. Null: `name` is no relation's, or `operand` neither NULL nor a row.
SqlResult<ExprPtr> CastToRelation(BindContext& context, const ast::TypeName& name,
                                  const ExprPtr& operand, int position);

}  // namespace steno::sql
