// The columns that the arbiter of ON CONFLICT can name. Internal to the module.
#pragma once

#include "sql/binder/change_binder.h"

namespace steno::sql {

// A view hides the columns that it does not show. A stored tree has the names of its time.
TableDescriptor ArbiterTableOf(const ChangeTarget& target, const ast::InsertStatement& statement);

}  // namespace steno::sql
