// The privileges that each DDL statement needs. RunSchemaStatement checks them before it runs the
// statement, and refuses a statement that declares none. Internal to the module.
#pragma once

#include "sql/schema/schema_change.h"

namespace steno::sql {

// 42501 if the user lacks one. 0A000 for a statement without a declaration, also for superusers.
Task<SqlStatus> CheckRequiredPrivileges(const ast::Statement* statement, SchemaContext* context);

}  // namespace steno::sql
