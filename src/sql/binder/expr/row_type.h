// The row types of relations, as far as there are any: NULL::t and ROW(..)::t are rows with the
// names and the types of t's columns. Internal to the module.
#pragma once

#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/parser/ast.h"
#include "sql/types/own_types.h"

namespace steno::sql {

// `operand` as such a row. Null: `name` is no relation's, or `operand` neither NULL nor a row.
SqlResult<ExprPtr> CastToRelation(BindContext& context, const ast::TypeName& name,
                                  const ExprPtr& operand, int position);

}  // namespace steno::sql
