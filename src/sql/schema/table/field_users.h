// The definitions that name a column or a composite type's field. Internal to the module.
#pragma once

#include <string>

#include "sql/schema/statements.h"

namespace steno::sql {

// Rewrites them; call it before the table, view or type gets the new name. Returns `owner` with its
// own stored SQL rewritten, which the caller must store.
Task<SqlResult<Relation>> RenameInFieldUsers(Relation owner, const ast::RenameStatement* statement,
                                             SchemaContext* context);

// 0A000 if stored SQL takes the field, which is about to be dropped or to change its type.
Task<SqlStatus> CheckFieldIsUnused(const TypeDescriptor* type, std::string field,
                                   SchemaContext* context);

}  // namespace steno::sql
