// PostgreSQL 18 lists NOT NULL in pg_constraint. Steno stores a flag of the column, and derives
// these rows from it for sessions that report that version. Pure.
#pragma once

#include <optional>
#include <string>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/descriptor.h"
#include "sql/expr/function_host.h"

namespace steno::sql {

inline int ReportedVersion(const FunctionHost& session) {
  return std::stoi(session.setting("steno.postgres_version").value_or("15"));
}
inline bool ReportsVersion18(const FunctionHost& session) {
  return ReportedVersion(session) >= 18;
}

// pg_dump leaves out exactly the default name, so it is not cut to the length of a name.
// Another constraint may take the name at any time, as before PostgreSQL 18. The NOT NULL then
// has a default name that is free, so that a dump restores.
std::string NotNullName(const TableDescriptor& table, const ColumnDescriptor& column);
std::string NotNullName(const TypeDescriptor& domain);

// No object is given an OID in this range.
DescriptorId NotNullOid(DescriptorId table, uint32_t column_id);
DescriptorId NotNullOid(const TypeDescriptor& domain);

// Returns "NOT NULL c", or nullopt if the OID is of no such constraint of a table.
std::optional<std::string> NotNullDefinition(const CatalogSnapshot& snapshot, DescriptorId oid);

}  // namespace steno::sql
