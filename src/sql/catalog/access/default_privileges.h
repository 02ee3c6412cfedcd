// Where ALTER DEFAULT PRIVILEGES counts: DefaultPrivileges::schema names one schema, or all of a
// database.
#pragma once

#include "sql/catalog/access/roles.h"

namespace steno::sql {

// What stands for all schemas of the database: its number, and 0 for the first one.
inline DescriptorId AllSchemasOf(DescriptorId database) {
  return database == kDefaultDatabaseId ? 0 : database;
}

// The database that the schema is in, or all of whose schemas are meant.
DescriptorId DatabaseOfDefaults(const Roles& roles, DescriptorId schema);

}  // namespace steno::sql
