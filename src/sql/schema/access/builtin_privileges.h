// Built-in schemas, relations and functions have fixed privileges. A GRANT or REVOKE that covers
// some of them together with others, or that scripts run as a precaution, warns instead of failing.
#pragma once

#include <string>

#include "sql/catalog/access/acl.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// For GRANT and REVOKE ON SCHEMA, of any schema. Is silent unless the statement would change who
// may use built-in objects, or create objects in a system schema.
Task<SqlStatus> WarnOfFixedSchema(const ast::GrantStatement* grant, Privileges privileges,
                                  std::string schema, SchemaContext* context);

// For GRANT and REVOKE ON ALL .. IN SCHEMA, of any schema. Is silent unless the statement would
// change the privileges on a built-in object there.
Task<SqlStatus> WarnOfFixedObjects(const ast::GrantStatement* grant, ObjectClass object,
                                   std::string schema, SchemaContext* context);

}  // namespace steno::sql
