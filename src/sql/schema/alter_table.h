// The actions of ALTER TABLE. Each changes *table, the descriptor that is written at the end.
// Its rows follow afterwards, so an action needs an open table (alter/row_work.h). Only DROP COLUMN
// also works on others, for cascades. Internal.
#pragma once

#include "sql/schema/statements.h"

namespace steno::sql {

using AlterAction = ast::AlterTableAction;

// These two run a whole statement on the table, and write its descriptor.
Task<SqlStatus> ChangeTable(const ast::AlterTableStatement* alter, TableDescriptor table,
                            SchemaContext* context);
Task<SqlStatus> RenameInTable(const ast::RenameStatement* rename, TableDescriptor table,
                              SchemaContext* context);

// `columns`: of the key; with USING INDEX the index has them.
Task<SqlStatus> AddKeyConstraint(const ast::Constraint* constraint, ast::Names columns,
                                 TableDescriptor* table, SchemaContext* context);
Task<SqlStatus> AddCheckConstraint(const ast::Constraint* constraint, TableDescriptor* table,
                                   SchemaContext* context);
Task<SqlStatus> AddForeignKeyConstraint(const ast::Constraint* constraint, ast::Names columns,
                                        TableDescriptor* table, SchemaContext* context);
Task<SqlStatus> AddExclusionConstraint(const ast::Constraint* constraint, TableDescriptor* table,
                                       SchemaContext* context);
// Whether the constraint can be over its columns' types, and all rows keep to it. 23P01.
Task<SqlStatus> CheckExclusion(const ConstraintDescriptor* constraint, const TableDescriptor* table,
                               SchemaContext* context);
SqlStatus ValidateConstraint(const AlterAction& action, TableDescriptor* table);
SqlStatus AlterConstraint(const AlterAction& action, TableDescriptor* table);
Task<SqlStatus> DropConstraint(const AlterAction* action, TableDescriptor* table,
                               SchemaContext* context);
// The rows go on under a hidden key.
Task<SqlStatus> DropPrimaryKey(TableDescriptor* table, SchemaContext* context);
// Without its keys, checks and foreign keys, which belong to later passes.
Task<SqlStatus> AddColumn(const AlterAction* action, TableDescriptor* table,
                          SchemaContext* context);
// Gives a partition the column that its parent has got.
Task<SqlStatus> AddInheritedColumn(ColumnDescriptor column, TableDescriptor* table,
                                   SchemaContext* context);
Task<SqlStatus> DropColumn(const AlterAction* action, TableDescriptor* table,
                           SchemaContext* context);
// Binds what ALTER COLUMN TYPE makes of the rows. REQUIRES: no action has changed the table yet.
Task<SqlStatus> BindTypeConversion(const AlterAction* action, const TableDescriptor* table,
                                   SchemaContext* context);
// All ALTER COLUMN TYPE of a statement at once, or all SET EXPRESSION.
Task<SqlStatus> ChangeTypes(std::vector<const AlterAction*> actions, TableDescriptor* table,
                            SchemaContext* context);
// The column keeps its values, and is an ordinary one from now on.
SqlStatus DropExpression(const AlterAction& action, TableDescriptor* table, SchemaContext* context);
// SET DEFAULT and DROP DEFAULT.
Task<SqlStatus> AlterDefault(const AlterAction* action, TableDescriptor* table,
                             SchemaContext* context);
// ADD GENERATED AS IDENTITY, SET GENERATED, RESTART, DROP IDENTITY.
Task<SqlStatus> AlterIdentity(const AlterAction* action, TableDescriptor* table,
                              SchemaContext* context);

// Gives the index its new name, and the constraint that it belongs to. 42P07.
Task<SqlStatus> RenameIndex(uint32_t index_id, std::string name, TableDescriptor* table,
                            SchemaContext* context);

// 42703 `column "a" of relation "t" does not exist`.
SqlResult<int> OrdinalOf(const TableDescriptor& table, const std::string& column);

// Gives all indexes of the table new key spaces and writes every row there, mapped by `map`: see
// FillIndexes.
Task<SqlStatus> RewriteTable(const TableDescriptor* before, TableDescriptor* table,
                             std::function<SqlStatus(Row*)> map, SchemaContext* context,
                             bool calls = false);

}  // namespace steno::sql
