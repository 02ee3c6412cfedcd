// Short transactions beside the statement's own, for work on whole tables that must not keep
// writers waiting. Internal to this directory.
#pragma once

#include <functional>

#include "sql/schema/schema_change.h"

namespace steno::sql {

using SchemaStep = std::function<Task<SqlStatus>()>;

// Runs the step with a fresh transaction and catalog view in *context, and commits it.
Task<SqlStatus> CommitStep(SchemaStep step, SchemaContext* context,
                           TableLocking locking = TableLocking::kLast);
// The same, and retries after conflicts. `before_again` may be empty.
Task<SqlStatus> CommitAtLast(SchemaStep step, std::function<void()> before_again,
                             SchemaContext* context, TableLocking locking = TableLocking::kLast);

}  // namespace steno::sql
