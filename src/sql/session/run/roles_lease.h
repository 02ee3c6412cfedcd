// No guard tells a statement without dependencies of a REVOKE whose announcement this node has
// missed. Such statements rely on the node's lease on its roles instead (ADR 41).
#pragma once

#include "runtime/task.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct PlannedStatement;
class SessionState;

bool NeedsRolesLease(const PlannedStatement& plan, SessionState* state);

// Renews the lease, in the background unless it has run out.
// Fails as an outdated plan does if privileges on built-in objects turn out to have changed.
// If the roles cannot be read, it fails with 57P03 unless the plan only computes values.
Task<SqlStatus> AwaitRolesLease(const PlannedStatement* plan, SessionState* state);

}  // namespace steno::sql
