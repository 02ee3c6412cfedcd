// Finds the built-in objects that GRANT and REVOKE name, and stores their privileges.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sql/catalog/access/builtin_access.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

using BuiltinObjects = std::vector<BuiltinObject>;

// Returns the built-in objects that one of the statement's names stands for.
Task<SqlResult<BuiltinObjects>> FindBuiltinTargets(const ast::GrantStatement* grant,
                                                   ObjectClass object, ast::QualifiedName name,
                                                   SchemaContext* context);
// The same for a function; nullopt if none is built in. 42725.
Task<SqlResult<std::optional<BuiltinObjects>>> FindBuiltinOverload(const ast::RoutineRef* ref,
                                                                   SchemaContext* context);

// GRANT and REVOKE on them (grant.cc).
Task<SqlStatus> GrantOnBuiltinFunctions(const ast::RoutineStatement* statement,
                                        BuiltinObjects functions, SchemaContext* context);

// Lets `change` edit the privileges in the current database, and stores them if it has. 55000 if
// that matters before the upgrade is finalized.
Task<SqlStatus> ChangeBuiltinAcls(std::function<SqlStatus(const Roles&, BuiltinAcls*)> change,
                                  SchemaContext* context);

// The objects of a new extension get the user's default privileges, and those of a dropped one
// lose their grants to roles. What was revoked from PUBLIC stays so, since they can still be used.
Task<SqlStatus> ApplyDefaultsToExtension(std::string_view extension, SchemaContext* context);
Task<SqlStatus> ResetPrivilegesOfExtension(std::string_view extension, SchemaContext* context);

}  // namespace steno::sql
