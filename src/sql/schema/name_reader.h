// The resolver over what the transaction of a DDL statement reads. Unlike the statement's view, it
// sees the statement's own changes, and can lock each name that it looks up. Internal.
#pragma once

#include <string>
#include <vector>

#include "sql/catalog/names/resolver.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// As Resolver::Find. The schema and the key of `name` are those to look up.
Task<SqlResult<SchemaEntry>> ReadName(NameKind kind, ast::QualifiedName name, bool lock,
                                      SchemaContext* context);
// Returns the schemas of Resolver::Candidates for an unqualified key, and locks their entries.
Task<SqlResult<std::vector<std::string>>> ReadSchemasWithRoutine(std::string key,
                                                                 SchemaContext* context);
// As Resolver::CreationSchema.
Task<SqlResult<std::string>> ReadCreationSchema(SchemaContext* context);

}  // namespace steno::sql
