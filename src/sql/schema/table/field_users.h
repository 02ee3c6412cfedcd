// The definitions that name a column or a composite type's field. Internal to the module.
#pragma once

#include <string>
#include <vector>

#include "sql/catalog/dependencies.h"
#include "sql/schema/statements.h"

namespace steno::sql {

// Rewrites them; call it before the table, view or type gets the new name. Returns `owner` with its
// own stored SQL rewritten, which the caller must store.
Task<SqlResult<Relation>> RenameInFieldUsers(Relation owner, const ast::RenameStatement* statement,
                                             SchemaContext* context);

// Whether the dependent is an index, a partition key or a column, whose stored values would no
// longer match an expression over the changed type.
inline bool StoresComputedValues(const DependencyEntry& entry) {
  return entry.kind == DependencyKind::kIndex || entry.kind == DependencyKind::kPartitionKey ||
         entry.kind == DependencyKind::kColumnType;
}

// 0A000 if stored SQL takes the field, which is about to be dropped or to change its type.
Task<SqlStatus> CheckFieldIsUnused(const TypeDescriptor* type, std::string field, bool drops,
                                   SchemaContext* context);

// Fails if another object takes the column as a field, as in (f()).column, for which it has no
// dependency entry. `verb` and `code` are for the error.
Task<SqlStatus> CheckColumnIsNoUsedField(TablePtr table, std::string column, std::string verb,
                                         const char* code, SchemaContext* context);

// Returns the views, policies and bodies in which dropping a column or field of `owner` would move
// an alias of a function's columns. The catalog has no such entries, and these name no object.
Task<SqlResult<std::vector<DependencyEntry>>> UsersOfShiftedAliases(Relation owner,
                                                                    std::string field,
                                                                    SchemaContext* context);

// 0A000 if a RETURN or BEGIN ATOMIC body uses the column, which is about to change its type.
Task<SqlStatus> CheckColumnIsNotInBody(const TableDescriptor* table, std::string column,
                                       SchemaContext* context);

}  // namespace steno::sql
