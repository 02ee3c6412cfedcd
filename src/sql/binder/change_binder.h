// INSERT, UPDATE, DELETE and MERGE: what they share. Internal to the module; bind_insert.cc,
// bind_update.cc, bind_delete.cc and bind_merge.cc do the work.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/binder/change/view_target.h"
#include "sql/binder/query_binder.h"

namespace steno::sql {

// RETURNING with correlated subqueries, which is a query over what the change returns.
struct ReturningQuery {
  ExprList exprs;
  std::vector<ColumnId> columns;  // that they make
  std::vector<ColumnId> from;     // what they are over, as the change returns it
  Pending pending;
};

// The root of a changing statement, and the names of its RETURNING columns.
struct BoundChange {
  LogicalPtr root;
  std::vector<std::string> names;
  bool has_returning = false;
  std::unique_ptr<ReturningQuery> query;  // null: RETURNING has no subqueries
};

SqlResult<BoundChange> BindInsert(BindContext* context, QueryBinder* queries,
                                  const ast::InsertStatement& statement);
SqlResult<BoundChange> BindUpdate(BindContext* context, QueryBinder* queries,
                                  const ast::UpdateStatement& statement);
SqlResult<BoundChange> BindDelete(BindContext* context, QueryBinder* queries,
                                  const ast::DeleteStatement& statement);
SqlResult<BoundChange> BindMerge(BindContext* context, QueryBinder* queries,
                                 const ast::MergeStatement& statement);

// What a statement writes: a table, or one through a view.
struct ChangeTarget {
  BoundFrom from;  // the rows that there are, under the alias; its first table is the one to write
  TableInstance instance;
  std::optional<ViewTarget> view;
  // In a definition: its columns, under the names that the statement has for them.
  std::optional<Scope> named;
  const ast::QualifiedName* written_name = nullptr;
  Relation relation;
  // The statement is stored, with the table before each column.
  bool is_qualified = false;

  // Returns the present name of a column that the statement names outside of expressions, and notes
  // its use. Other methods take such names.
  std::string PresentName(const BindContext& context, const std::string& written) const;
  // The ordinal of a column that the statement writes. 42703 `column "x" of relation "t" does not
  // exist`; 0A000 for a view's column that is computed.
  SqlResult<int> OrdinalOf(const std::string& column, std::string_view what, int position) const;
  // The value of DEFAULT: the view's, the column's, or its domain's.
  SqlResult<ExprPtr> DefaultFor(int ordinal, CatalogView* catalog) const;
  // The same for SET. Through a view, the defaults of the relations below it do not apply.
  SqlResult<ExprPtr> DefaultForUpdate(int ordinal, std::string_view name,
                                      CatalogView* catalog) const;
  // Makes the columns of a row of the table known, `ids` by ordinal, as statements see them.
  // `alias`: empty for that of the target.
  void AddToScope(BindContext* context, const std::vector<ColumnId>& ids, Scope* scope,
                  const std::string& alias = {});
  // The rows before and after the change, by ordinal; empty if there never is one.
  struct RowVersions {
    std::vector<ColumnId> old_row;
    std::vector<ColumnId> new_row;
  };
  // Adds `old` and `new` to the scope of RETURNING if its items name them (returning_versions.cc).
  SqlStatus AddRowVersions(BindContext* context, const std::vector<ast::SelectItem>& items,
                           const ast::ReturningNames& names, const RowVersions& rows, Scope* scope);
  // Notes that naming one of `ids`, by ordinal, needs SELECT on that column of the table.
  void NoteReadable(BindContext* context, const std::vector<ColumnId>& ids) const;
  // Whether what is bound so far names a column of the table: only then the policies for SELECT
  // hold for a change. Through a view they always do.
  bool IsRead(const BindContext& context) const;
  // Leaves the scan of the table in `plan` with the policies for `command` alone.
  SqlStatus DropReadPolicies(BindContext* context, char command, LogicalNode* plan) const;
  // Expressions over that scope, over the row's columns alone.
  void ResolveComputed(ExprList* exprs) const;
  // Notes which columns are written, by their numbers (SourceOf): `what` as in BindTarget.
  void NoteWrites(BindContext* context, std::string_view what, std::set<uint32_t> numbers) const;
  // Notes that these columns need SELECT although no expression names them.
  void NoteReads(BindContext* context, std::set<uint32_t> numbers) const;

  // Whose privileges count for the table: those of the last view's owner, or the user's.
  DescriptorId user = kNoRole;
  // Places in BindContext::uses: the relations that are written through, the table last.
  size_t first_use = 0;
  size_t end_use = 0;

  // Notes that the columns of the scope are those of the view.
  void NoteColumns(BindContext* context, const Scope& scope) const;
  // A column of the relation that the statement names. Its ordinal would not do, because a view can
  // show a column twice. REQUIRES: it exists.
  StoredColumn SourceOf(std::string_view column) const;
  // All numbers that these columns of the table have in the relation that the statement names.
  std::set<uint32_t> NumbersOf(const std::set<int>& ordinals) const;

 private:
  SqlStatus AddRowVersion(BindContext* context, std::vector<ColumnId> ids, const std::string& alias,
                          Scope* scope);

  // Columns of the view that are expressions, as AddToScope has called them.
  std::map<ColumnId, ExprPtr> computed_;
};

// Finds the target: `what` is "insert into", "update", "delete from" or "merge into". 42501 for
// relations of the system.
SqlResult<ChangeTarget> BindTarget(BindContext* context, QueryBinder* queries,
                                   const ast::QualifiedName& name, const std::string& alias,
                                   std::string_view what, bool only = false);

// The full row that the INSERT of a MERGE adds, its values bound by `binder`.
SqlResult<ExprList> BindInsertedRow(BindContext* context, QueryBinder* queries,
                                    const ast::InsertStatement& insert, ChangeTarget* target,
                                    ExprBinder* binder);

// A column for every ordinal of the table, under `alias`.
std::vector<ColumnId> AddRowColumns(BindContext* context, const TableDescriptor& table,
                                    const std::string& alias);
// Makes the public columns among `ids` (by ordinal) known under `alias`, and where that is the
// table's name also behind its schema's.
void AddRowToScope(const TableDescriptor& table, const std::string& alias,
                   const std::vector<ColumnId>& ids, Scope* scope,
                   const std::string& schema = "public");

// Filters what `from` gives by WHERE, if there is one.
SqlStatus BindWhere(BindContext* context, QueryBinder* queries, const ast::ExprPtr& where,
                    BoundFrom* from);

// RETURNING of `node`, whose `exprs` it makes; with correlated subqueries `out->query` is yet to be
// placed.
SqlStatus BindReturning(BindContext* context, QueryBinder* queries,
                        const std::vector<ast::SelectItem>& items, const Scope& scope,
                        ExprList* exprs, LogicalNode* node, BoundChange* out);
// To be called once the change has its root: below such a query it becomes a member of WITH, so
// that the subqueries see the tables as they were before.
SqlStatus PlaceReturning(BindContext* context, QueryBinder* queries, BoundChange* change);

// The computed columns and check constraints of the table, over ordinals. `view` knows the domains
// of its columns, and the functions that are called. For rows that no coercion has made, so they
// include the checks of all domains.
SqlResult<RowRules> RulesOf(const TableDescriptor& table, CatalogView* view);
// The same, if only the columns of these names get such values.
SqlResult<RowRules> RulesOf(const TableDescriptor& table, const std::set<std::string>& uncoerced,
                            CatalogView* view);
// For rows from BindAssignments or an INSERT, with the rules of the view that they go through.
SqlResult<RowRules> RulesOf(const ChangeTarget& target, CatalogView* view);
// Only what indexes are about: all that a row needs to be found in them.
SqlResult<RowRules> IndexRulesOf(const TableDescriptor& table, CatalogView* view,
                                 DescriptorId sponsor = kRootRoleId);
// RowRules::indexed as written, without the guards of partial indexes.
SqlResult<std::vector<Assignment>> IndexedValuesOf(const TableDescriptor& table, CatalogView* view,
                                                   DescriptorId sponsor = kRootRoleId);

// 428C9 of a column that is GENERATED ALWAYS: `what` names the attempt.
SqlError GeneratedAlways(const ColumnDescriptor& column, std::string what);

// SET: values cast to their columns' types, which are noted as written. Pending subqueries are the
// caller's to attach.
SqlResult<std::vector<LogicalAssignment>> BindAssignments(BindContext* context, ExprBinder* binder,
                                                          const std::vector<ast::Assignment>& set,
                                                          const ChangeTarget& target);

}  // namespace steno::sql
