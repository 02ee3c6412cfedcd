// Typed tables (CREATE TABLE .. OF), whose columns follow the fields of a composite type. Internal.
#pragma once

#include <vector>

#include "sql/schema/alter_table.h"

namespace steno::sql {

// Locks the type for a table in `schema`. 42704, 42809, 42501.
Task<SqlResult<TypePtr>> LockTypeOfTable(ast::QualifiedName name, DescriptorId schema,
                                         SchemaContext* context);

// ALTER TABLE .. OF and NOT OF. 42804 if the columns are not the type's fields.
Task<SqlStatus> SetOfType(const AlterAction* action, TableDescriptor* table,
                          SchemaContext* context);

// 42809 for a change that only ALTER TYPE may make.
SqlStatus CheckTypedTableAction(const AlterAction& action, const TableDescriptor& table);

// Returns the tables that a change of the type must change too. 2BP01 without `cascade`, 42501.
Task<SqlResult<std::vector<DescriptorId>>> TypedTablesToChange(const TypeDescriptor* type,
                                                               bool cascade,
                                                               SchemaContext* context);

}  // namespace steno::sql
