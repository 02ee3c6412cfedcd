// The objects of the extension pg_cron: creating, dropping and protecting them. Root writes its
// tables for other roles, so nobody may attach code to them or take them over. Internal.
#pragma once

#include <string_view>

#include "sql/schema/object_address.h"

namespace steno::sql {

// Both are called while the database lacks the extension's mark.
Task<SqlStatus> CreateCronObjects(SchemaContext* context);
Task<SqlStatus> DropCronObjects(ast::DropBehavior behavior, SchemaContext* context);

// 2BP01 if the relation belongs to the extension. `action` completes "cannot .. table cron.job".
Task<SqlStatus> CheckNotOfCron(Relation relation, std::string_view action, SchemaContext* context);
Task<SqlStatus> CheckNotCronTable(const TableDescriptor* table, std::string_view action,
                                  SchemaContext* context);
// The same for what DROP, RENAME, SET SCHEMA or OWNER TO has found.
Task<SqlStatus> CheckNotOfCron(CatalogObject object, ObjectCommand::Verb verb,
                               SchemaContext* context);

}  // namespace steno::sql
