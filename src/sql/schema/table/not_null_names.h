// The names of NOT NULL constraints. Only sessions that report PostgreSQL 18 see them. Internal.
#pragma once

#include <string>

#include "sql/schema/statements.h"

namespace steno::sql {

// Returns the column whose NOT NULL has that name for the session, or null.
const ColumnDescriptor* FindNotNull(const std::string& name, const TableDescriptor& table,
                                    const SchemaContext& context);

// Does nothing if `name` is empty. 42710.
SqlStatus NameNotNull(const std::string& name, const std::string& column, TableDescriptor* table,
                      const SchemaContext& context);
// The same with the name that the column's definition gives.
SqlStatus NameNotNull(const ast::ColumnDef& definition, TableDescriptor* table,
                      const SchemaContext& context);

bool SeesNotNullNames(const SchemaContext& context);

// Whether the domain's NOT NULL has that name. Every session finds a name that is not the default.
bool IsNotNullName(const std::string& name, const TypeDescriptor& domain,
                   const SchemaContext& context);
// Does nothing if `name` is empty. 42710.
SqlStatus NameNotNull(const std::string& name, TypeDescriptor* domain);
// 42710 if a check of the domain has that name.
SqlStatus CheckConstraintNameIsFree(const std::string& name, const TypeDescriptor& domain);

}  // namespace steno::sql
