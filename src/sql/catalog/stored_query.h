// Stored SQL (stored/stored_sql.h) as the parser reads it: objects stand in a schema of their own,
// under their ids. Columns of views are numbered from 1 in their order. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/stored/stored_sql.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Removes the aliases that only repeat a relation's name.
StoredSql WithoutOwnAliases(const StoredSql& sql);
// The query, with the objects that its markers name as its uses.
StoredQuery WithUses(StoredSql query);

// 0A000 if a text that is to be stored has what would be taken for a marker. Those of labels pass:
// they stay in a definition that is stored again, and nothing is looked up by them.
SqlStatus CheckNoMarker(std::string_view text);

// Returns the constraint that `name` stands for; null if it is gone, or `name` is of another kind.
const ConstraintDescriptor* FindKey(const TableDescriptor& table, const Reference& name);

// The name, as SQL, of the column, the constraint or the relation itself that `name` stands for.
std::string NameInRelation(const Relation& relation, const Reference& name);

// The schema in which relations, types, collations and functions are found by their ids, written as
// names. It begins with a zero byte, which no client can write: what a user may get at by its name
// is checked where names are looked up.
inline constexpr std::string_view kByIdSchema("\0oid", 4);
// Has the built-in functions and types of pg_catalog. Unlike pg_catalog, it does not suggest that a
// call was written in a syntax of its own, such as EXTRACT(.. FROM ..).
inline constexpr std::string_view kBuiltInSchema("\0builtin", 8);
// The name that the markers kEndOfRow and kWholeRow are read as.
inline constexpr std::string_view kEndOfRowAlias("\0end", 4);
inline bool IsBuiltInSchema(std::string_view schema) {
  return schema == "pg_catalog" || schema == kBuiltInSchema;
}
// What stands for the name in kByIdSchema: "\0oid"."16390", of a function or a collation
// "\0oid"."16400.16401".
std::string NameById(const Reference& name);
// Returns the last column that a relation's name in kByIdSchema lets a query see; 0: all.
uint32_t LastColumnIn(std::string_view name_by_id);
// The default of a column that takes its values from a sequence.
StoredSql NextValueOf(DescriptorId sequence);
StoredSql NextValueTreeOf(DescriptorId sequence);  // from cluster format 9 on
// A stored expression with types and functions by their ids. To bind one, see parse_stored.h.
std::string ToParsable(const StoredSql& expression);

}  // namespace steno::sql
