// Literals of regclass and similar types in definitions. They are stored by OID, so that they
// follow a rename and keep their object from being dropped. Internal to the module.
#pragma once

#include "sql/binder/bind_context.h"

namespace steno::sql {

// Returns `literal`, whose type is unknown, as a constant of `type`, which may be an array. Returns
// null if it is not being stored, or keeps its text: that of a built-in function or a temporary
// object, or of one that does not exist yet.
SqlResult<ExprPtr> BindObjectLiteral(BindContext& context, const Expr& literal, TypeId type);

}  // namespace steno::sql
