// The definitions that name a column or a composite type's field. Internal to the module.
#pragma once

#include <string>
#include <vector>

#include "sql/catalog/dependencies.h"
#include "sql/schema/statements.h"

namespace steno::sql {

// Stored trees follow a rename, but the text of an older catalog does not: 55000 if such text may
// name the column or field.
Task<SqlStatus> CheckMayRename(Relation owner, std::string name, SchemaContext* context);

// The error for a change that old text in `user` would not follow.
SqlError OldTextIsInTheWay(const Relation& user, const SchemaContext& context);

// Whether the dependent is an index, a partition key or a column, whose stored values would no
// longer match an expression over the changed type.
inline bool StoresComputedValues(const DependencyEntry& entry) {
  return entry.kind == DependencyKind::kIndex || entry.kind == DependencyKind::kPartitionKey ||
         entry.kind == DependencyKind::kColumnType;
}

// 0A000 if a definition takes the field, which is about to be dropped or to change its type.
Task<SqlStatus> CheckFieldIsUnused(const TypeDescriptor* type, std::string field, bool drops,
                                   SchemaContext* context);

// Fails if another object takes the column as a field, as in (f()).column, for which it has no
// dependency entry. `verb` and `code` are for the error.
Task<SqlStatus> CheckColumnIsNoUsedField(TablePtr table, std::string column, std::string verb,
                                         const char* code, SchemaContext* context);

// Returns the views, policies and functions that take the field. The catalog has no such entries,
// and these name no object.
Task<SqlResult<std::vector<DependencyEntry>>> QueriesOverField(TypePtr type, std::string field,
                                                               SchemaContext* context);

// 0A000 if a RETURN or BEGIN ATOMIC body uses the column, which is about to change its type.
Task<SqlStatus> CheckColumnIsNotInBody(const TableDescriptor* table, std::string column,
                                       SchemaContext* context);

}  // namespace steno::sql
