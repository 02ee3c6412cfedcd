// Prepares the argument of pg_collation_for(). A type has only the rules of a collation, which
// several share: "C", "POSIX" and the default, for example.
#pragma once

#include "sql/binder/bind_context.h"

namespace steno::sql {

// Returns the call with the collation that a column of its argument declares made explicit.
ExprPtr WithDeclaredCollation(const BindContext& context, ExprPtr call);

}  // namespace steno::sql
