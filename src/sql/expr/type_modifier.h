// Type modifiers as they are written: the (10) of varchar(10).
#pragma once

#include <cstdint>

#include "sql/parser/ast_expr.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

// Checks and encodes the modifiers of `name`, which names the type `id`. -1 if it has none.
SqlResult<int32_t> TypeModifierOf(TypeId id, const ast::TypeName& name);

}  // namespace steno::sql
