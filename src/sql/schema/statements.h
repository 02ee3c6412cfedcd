// The statements of this directory, one a file, and what they share. Internal.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sql/schema/schema_change.h"
#include "sql/types/batch.h"

namespace steno::sql {

Task<SqlResult<std::string>> CreateTable(const ast::CreateTableStatement* statement,
                                         SchemaContext* context);
Task<SqlResult<std::string>> CreateIndex(const ast::CreateIndexStatement* statement,
                                         SchemaContext* context);
// Removes an index that no constraint rests on from *table. 2BP01.
Task<SqlStatus> DropIndex(std::string name, ast::DropBehavior behavior, TableDescriptor* table,
                          SchemaContext* context);
// ALTER VIEW .. SET (..) and RESET (..).
Task<SqlStatus> ChangeViewOptions(const ast::AlterTableAction* action, DescriptorId view,
                                  SchemaContext* context);
// ALTER VIEW .. SET DEFAULT and DROP DEFAULT.
Task<SqlStatus> ChangeViewDefault(const ast::AlterTableAction* action, DescriptorId view,
                                  SchemaContext* context);
Task<SqlResult<std::string>> AlterTable(const ast::AlterTableStatement* statement,
                                        SchemaContext* context);
// RENAME COLUMN and RENAME CONSTRAINT.
Task<SqlResult<std::string>> RenamePart(const ast::RenameStatement* statement,
                                        SchemaContext* context);
Task<SqlResult<std::string>> CreateSequence(const ast::CreateSequenceStatement* statement,
                                            SchemaContext* context);
Task<SqlResult<std::string>> AlterSequence(const ast::AlterSequenceStatement* statement,
                                           SchemaContext* context);
Task<SqlResult<std::string>> CreateExtension(const ast::CreateExtensionStatement* statement,
                                             SchemaContext* context);
Task<SqlResult<std::string>> CreateCollation(const ast::CreateCollationStatement* statement,
                                             SchemaContext* context);
Task<SqlResult<std::string>> CreateSchema(const ast::CreateSchemaStatement* statement,
                                          SchemaContext* context);
// All schemas of a database, with what is in them.
Task<SqlStatus> DropSchemasOf(DescriptorId database, SchemaContext* context);
Task<SqlResult<std::string>> CreateDatabase(const ast::CreateDatabaseStatement* statement,
                                            SchemaContext* context);
Task<SqlResult<std::string>> CreateView(const ast::CreateViewStatement* statement,
                                        SchemaContext* context);
// CREATE TABLE .. AS and CREATE MATERIALIZED VIEW.
Task<SqlResult<std::string>> CreateTableAs(const ast::CreateTableAsStatement* statement,
                                           SchemaContext* context);
Task<SqlResult<std::string>> Refresh(const ast::RefreshStatement* statement,
                                     SchemaContext* context);
Task<SqlResult<std::string>> CheckTables(const ast::CheckStatement* statement,
                                         SchemaContext* context);
Task<SqlResult<std::string>> Reindex(const ast::ReindexStatement* statement,
                                     SchemaContext* context);
// CREATE TYPE, and what ALTER TYPE does to fields and labels.
Task<SqlResult<std::string>> CreateComposite(const ast::CreateCompositeStatement* statement,
                                             SchemaContext* context);
// Takes a field from a composite type. 0A000 where a column has the type, as its values would have
// to change.
Task<SqlStatus> DropField(TypeDescriptor type, std::string name, SchemaContext* context);
Task<SqlResult<std::string>> AlterComposite(const ast::AlterTableStatement* statement,
                                            SchemaContext* context);
Task<SqlResult<std::string>> RenameField(const ast::RenameStatement* statement,
                                         SchemaContext* context);
Task<SqlResult<std::string>> CreateEnum(const ast::CreateEnumStatement* statement,
                                        SchemaContext* context);
Task<SqlResult<std::string>> CreateRange(const ast::CreateRangeStatement* create,
                                         SchemaContext* context);
// Sets the name, schema and owner of a new type, and locks the name. 42710.
Task<SqlStatus> NameNewType(ast::QualifiedName name, TypeDescriptor* type, SchemaContext* context);
Task<SqlStatus> PutNewType(TypeDescriptor type, SchemaContext* context);
Task<SqlResult<std::string>> AlterEnum(const ast::AlterEnumStatement* statement,
                                       SchemaContext* context);
Task<SqlResult<std::string>> CreateDomain(const ast::CreateDomainStatement* statement,
                                          SchemaContext* context);
Task<SqlResult<std::string>> AlterDomain(const ast::AlterTableStatement* statement,
                                         SchemaContext* context);
Task<SqlResult<std::string>> Truncate(const ast::TruncateStatement* statement,
                                      SchemaContext* context);

// --- Names ---
// Where a relation of that name is to be made. 3F000, 0A000 (another database), 42501.
Task<SqlResult<DescriptorId>> SchemaToCreateIn(ast::QualifiedName name, SchemaContext* context);
// What the name stands for, its entry locked; the schema that it was found in.
struct FoundEntry {
  NamespaceEntry entry;
  DescriptorId schema_id = 0;
};
// Fails if it is a built-in object, which DDL cannot change. `name` has the key (NameInKey).
Task<SqlResult<std::optional<FoundEntry>>> FindStored(NameKind kind, ast::QualifiedName name,
                                                      SchemaContext* context, bool lock = true);
// The same for a relation. If there is none it finds a type, which the caller's error then names.
Task<SqlResult<std::optional<FoundEntry>>> FindRelation(ast::QualifiedName name,
                                                        SchemaContext* context, bool lock = true);
// Like LockRelation, for callers that check privileges themselves.
Task<SqlResult<std::optional<Relation>>> LockUnchecked(ast::QualifiedName name,
                                                       SchemaContext* context);
// The relation for a change of it, locked. nullopt: there is none. 42809 for an index. 42501 for
// who does not own it or, where `enough` is given, has not that privilege.
Task<SqlResult<std::optional<Relation>>> LockRelation(ast::QualifiedName name,
                                                      SchemaContext* context,
                                                      Privileges enough = 0);
// By its id, which the catalog has named: XX001 where there is none.
Task<SqlResult<Relation>> LockRelation(DescriptorId id, SchemaContext* context);
Task<SqlResult<TableDescriptor>> LockTable(DescriptorId id, SchemaContext* context);
// The same for who takes tables alone: 42809 for all else.
Task<SqlResult<std::optional<TableDescriptor>>> LockTable(ast::QualifiedName name,
                                                          SchemaContext* context,
                                                          Privileges enough = 0);
std::string Dotted(const ast::QualifiedName& name);
// What the name of an index or a constraint is made of.
struct NameParts {
  std::string table;
  std::string columns;  // may be empty
  std::string label;
};
// `t_a_b_key`; with a number, which tells it from others like it, `t_a_b_key1`. Within the length
// of names.
std::string ObjectName(const NameParts& parts, int number = 0);
// The first such name that no relation of the schema has; `taken` are the statement's own.
Task<SqlResult<std::string>> UnusedName(NameParts parts, DescriptorId schema_id,
                                        const std::vector<std::string>* taken,
                                        SchemaContext* context);

// --- Parts of tables ---
SqlError Unsupported(std::string what);
bool IsSystemSchema(std::string_view schema);
// What the name of a column may be.
SqlStatus CheckDefinition(const ast::ColumnDef& definition);
// Gives the column, whose type is known, the collation; empty: its type's own. 42704, 42804.
SqlStatus SetCollation(const ast::Names& collation, ColumnDescriptor* column,
                       const SchemaContext& context);
// 42P16 for a type that no column can have; 42P22 where it has contradicting collations.
SqlStatus CheckColumnType(const ColumnDescriptor& column);
// A column's definition without its constraints other than NOT NULL and DEFAULT.
SqlResult<ColumnDescriptor> ColumnOf(const ast::ColumnDef& definition, uint32_t id,
                                     std::string_view table, const SchemaContext& context);
// Binds GENERATED ALWAYS AS (..), if the definition has it, once the table has all its columns.
SqlStatus BindGenerated(const ast::ColumnDef& definition, TableDescriptor* table,
                        const SchemaContext& context);
// An index over the named columns. 42703, 42701 (at `position`), 42704.
SqlResult<IndexDescriptor> IndexOver(const TableDescriptor& table, const ast::Names& columns,
                                     bool primary, int position = 0);
// 42704 and 0A000 for an access method that there is not, or that cannot do this.
SqlStatus CheckMethod(const ast::CreateIndexStatement& create);
// The index of CREATE INDEX, without name and ids; what it computes becomes hidden columns of the
// table. `*names`: what its name is made of.
SqlResult<IndexDescriptor> BuildIndex(const ast::CreateIndexStatement& create,
                                      TableDescriptor* table, std::string* names,
                                      const SchemaContext& context);
// Adds EXCLUDE and its index to the descriptor; their OIDs are still to be given.
Task<SqlStatus> AddExclusion(const ast::Constraint* constraint, TableDescriptor* table,
                             std::vector<std::string>* names, SchemaContext* context);
// INCLUDE. 42703.
SqlStatus Include(const ast::Names& columns, const TableDescriptor& table, IndexDescriptor* index);
SqlStatus CheckKeyType(const ColumnDescriptor& column);
// The numbers that names of a statement's constraints have come to, by the name without: who adds
// many constraints does not look for each of its numbers again.
using NameNumbers = std::map<std::string, int>;
// Adds the constraint CHECK to the descriptor; its OID is still to be given. 54000 where the
// table has too many.
SqlStatus AddCheck(const ast::Constraint& constraint, TableDescriptor* table, NameNumbers* numbers,
                   const SchemaContext& context);
// Returns the constraint of a key, and sets its index's attributes.
ConstraintDescriptor KeyConstraintOf(const ast::Constraint& constraint, IndexDescriptor* index);
bool HasPrimaryKey(const TableDescriptor& table);
void AddHiddenKey(TableDescriptor* table, DescriptorId index_oid);

// --- Rows ---
std::vector<int> AllOrdinals(const TableDescriptor& table);
// Returns whether errors may show the table's values: the user may read all rows and columns.
Task<SqlResult<bool>> MayShowValues(const TableDescriptor* table, SchemaContext* context);
// 23505 for a row whose key another row has, in an index that is being built.
SqlError CannotCreateUnique(const TableDescriptor& table, const IndexDescriptor& index,
                            const Row& row, bool shows_key);
// Reads the rows of the table in order of its primary index, as many at a time as come.
Task<SqlStatus> ForEachPage(const TableDescriptor* table, SchemaContext* context,
                            std::function<Task<SqlStatus>(std::vector<Row>)> visit);
// The same, one by one.
Task<SqlStatus> ForEachRow(const TableDescriptor* table, SchemaContext* context,
                           std::function<SqlStatus(Row)> visit);
// Binds a condition in the context's view, for the role that is acting then.
using BindCondition = std::function<SqlResult<ExprPtr>()>;
// Fails where the condition, over full rows, is false for one. A null condition always holds.
Task<SqlStatus> TestRows(const TableDescriptor* table, BindCondition condition,
                         std::function<SqlError()> failure, SchemaContext* context);
// Fills indexes of `to` with the rows of `from`, each mapped by `map` to a row of `to`. 23505.
// `calls`: mapping may call functions that users made.
Task<SqlStatus> FillIndexes(const TableDescriptor* from, const TableDescriptor* to,
                            std::vector<uint32_t> index_ids, std::function<SqlStatus(Row*)> map,
                            SchemaContext* context, bool calls = false);
// Calls `test`, which evaluates `exprs`, for each row.
Task<SqlStatus> TestEachRow(const TableDescriptor* table, ExprList exprs,
                            std::function<SqlStatus(Row*)> test, SchemaContext* context);
// A superuser's session with steno.run_as_owner validates a table as its owner.
Task<SqlStatus> RunAsValidator(const TableDescriptor* table, std::function<Task<SqlStatus>()> work,
                               SchemaContext* context);
// Runs `scan` with all that a statement would load to evaluate `exprs`: the catalog, the names of
// objects, and the state of the nodes.
Task<SqlStatus> WithLookups(ExprList exprs, Task<SqlStatus> scan, SchemaContext* context);
// 55006 for a function that has changed the table's rows, or its definition, during such a scan.
SqlError WrittenDuringRewrite(const TableDescriptor& table);
SqlError AlteredDuringRewrite(const TableDescriptor& table);
// 23502 for a column that is to be NOT NULL.
SqlError ContainsNulls(const TableDescriptor& table, const ColumnDescriptor& column);
// 23514 for a check that is to hold for the rows that are there.
SqlError ViolatedBySomeRow(const std::string& check, const TableDescriptor& table);

// Writes the changed descriptor.
void PutTable(TableDescriptor table, SchemaContext* context);
void PutSequence(SequenceDescriptor sequence, SchemaContext* context);
void PutChanged(Relation relation, SchemaContext* context);
// A table that is new, with its names and key spaces.
void PutNewTable(TableDescriptor table, SchemaContext* context);
// 42P07, 42710. The name of a collation has its prefix.
Task<SqlStatus> CheckNameIsFree(DescriptorId schema_id, std::string name, SchemaContext* context);
// 42710 if an extension has a type of that name in the schema.
Task<SqlStatus> CheckNoExtensionType(DescriptorId schema, std::string name, SchemaContext* context);
// All rows of the table are gone: its indexes begin anew under new ids. The caller writes the
// descriptor.
Task<SqlStatus> ClearRows(TableDescriptor* table, SchemaContext* context);

// 55006 for a table whose rows are still to be checked: `statement` cannot change it.
SqlStatus CheckNoPendingEvents(const TableDescriptor& table, std::string_view statement,
                               const SchemaContext& context);
// The same, also if `statement` runs inside another one that is changing the table's rows.
SqlStatus CheckNotInUse(const TableDescriptor& table, std::string_view statement,
                        const SchemaContext& context);
// `message, skipping`, as a notice; or the error.
SqlStatus SkipOrFail(SqlError error, bool skip, SchemaContext* context);
// Calls `bind` until *context->view has all names that it asks for.
Task<SqlStatus> BindNames(std::function<SqlStatus()> bind, SchemaContext* context);

// --- What goes with others ---
// Drops the relations, and what depends on them if `behavior` says so; else 2BP01. `what` names
// them in errors: "table t". `inside`: those that go with their schema, which are told of.
Task<SqlStatus> DropWithDependents(std::vector<Relation> relations, std::string what,
                                   ast::DropBehavior behavior, SchemaContext* context,
                                   std::vector<std::string> inside = {});
// Drops the foreign keys that have no index in `without` any more, which is *table as it is to be;
// else 2BP01, as above. `part`: what they depend on.
Task<SqlStatus> DropReferencesWithoutIndex(const TableDescriptor* without, TableDescriptor* table,
                                           std::string what, std::string part,
                                           ast::DropBehavior behavior, SchemaContext* context);
// Drops the views whose GROUP BY is valid only because of the primary key, which is about to go
// from *table; else 2BP01, as above.
Task<SqlStatus> DropViewsOverKey(TableDescriptor* table, std::string what,
                                 ast::DropBehavior behavior, SchemaContext* context);
// Drops the sequence of a column of *table that is no identity any more. 2BP01 if it is in use.
Task<SqlStatus> DropIdentitySequence(Relation sequence, TableDescriptor* table,
                                     SchemaContext* context);
// Drops what would read another field once `field` has gone from the composite type, as above.
Task<SqlStatus> DropUsersOfField(TypePtr type, std::string field, ast::DropBehavior behavior,
                                 SchemaContext* context);
// Drops what belongs to a column that is about to go from *table, as above.
Task<SqlStatus> DropOwnedBy(TableDescriptor* table, uint32_t column_id, ast::DropBehavior behavior,
                            SchemaContext* context);

}  // namespace steno::sql
