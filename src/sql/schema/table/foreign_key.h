// Foreign keys of tables: adding, checking and dropping them. Internal to this directory.
//
// A foreign key is a constraint of the child; the parent's descriptor lists its children, so that
// plans that delete from it know them. The parent has a unique index over the columns, and the
// child an index that begins with its own: where there is none, a hidden one is made. Without it
// each DELETE of a parent's row would read the whole child, and any insert there would fail it.
#pragma once

#include <string>
#include <vector>

#include "sql/schema/statements.h"

namespace steno::sql {

// Whether the table has a foreign key, or one references it.
bool TakesPartInForeignKey(const TableDescriptor& table);

// Adds the constraint to *table, checking nothing of its rows. `columns` are the table's own.
// 42P01, 42703, 42830, 42804. Gives the place in table->constraints. *table has its id.
Task<SqlResult<size_t>> AddForeignKey(const ast::Constraint* constraint, ast::Names columns,
                                      TableDescriptor* table, SchemaContext* context);
// Notes in *parent that the table `child` refers to it. Returns false if that was known.
bool AddReferencingTable(DescriptorId child, TableDescriptor* parent);
// 42804 where the columns of both cannot be compared.
SqlStatus CheckReferenceTypes(const ConstraintDescriptor& made, const TableDescriptor& child,
                              const TableDescriptor& parent, ClusterFormat format);
// Makes the hidden indexes that foreign keys of the table want, and drops those that none does.
// `before`: the table as its rows are now; null: it has none. Those of an open table are filled
// later (alter/row_work.h).
Task<SqlStatus> KeepReferenceIndexes(const TableDescriptor* before, TableDescriptor* table,
                                     SchemaContext* context);
// 23503 where a row refers to nothing.
Task<SqlStatus> CheckForeignKey(const TableDescriptor* table, DescriptorId constraint_oid,
                                SchemaContext* context);
// 23503 if a row refers to one in a partition that has been detached from the key's parent.
Task<SqlStatus> CheckNotReferenced(const TableDescriptor* table, DescriptorId constraint_oid,
                                   DescriptorId detached, SchemaContext* context);
// Removes the constraint from *table, and the table from the parent's list if it was the last.
// `parent`: the parent, if the caller is changing it or it goes as well.
Task<SqlStatus> RemoveForeignKey(TableDescriptor* table, DescriptorId constraint_oid,
                                 TableDescriptor* parent, SchemaContext* context);

}  // namespace steno::sql
