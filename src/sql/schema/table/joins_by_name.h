// Views, policies and function bodies store the columns of USING by the names that these had at the
// time. Internal to the module.
#pragma once

#include "sql/schema/statements.h"

namespace steno::sql {

// To be called before a column of `relation` is renamed. If the rename would change what a stored
// join means, the relation gets column aliases there that keep the old name.
Task<SqlStatus> KeepJoinsByName(Relation relation, const ast::RenameStatement* rename,
                                SchemaContext* context);

}  // namespace steno::sql
