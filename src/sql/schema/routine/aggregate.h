// The options of CREATE AGGREGATE. Internal to this directory.
#pragma once

#include <vector>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// Completes *routine, which has its parameters. Runs inside BindNames. 42P13, 42883, 42804.
SqlStatus DefineAggregate(const std::vector<ast::Option>& options, Type state,
                          const SchemaContext& context, Routine* routine);

}  // namespace steno::sql
