// Names that expressions can refer to: the columns of FROM, and those of the queries around it.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"
#include "sql/plan/logical.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// The column of a relation that a name stands for as long as nobody renames it.
struct StoredColumn {
  uint32_t relation = 0;     // 0: the name is of the query's own making
  uint32_t number = 0;       // 0: likewise, or it never changes
  bool by_own_name = false;  // the relation stands in FROM without an alias
};

struct ScopeColumn {
  std::string name;
  std::string table;  // alias or table name; empty: merged by USING
  ColumnId id = 0;
  StoredColumn source = {};
  // Shown by `*`, found by its bare name: not one of the two sides of a merged column.
  bool in_star = true;
  bool bare = true;
  // The stored query does not use it, or is older. Only the table's whole row includes it.
  bool is_new = false;
  // The stored query that names its table writes the table before each of its columns.
  bool is_qualified = false;
  // In a stored tree: whether `name` is an alias, and the column's own name if that is another.
  bool is_aliased = false;
  std::string present_name = {};

  // As a field of the table's whole row.
  const std::string& field_name() const {
    return is_aliased || present_name.empty() ? name : present_name;
  }
};

// A member of FROM under its alias.
struct ScopeTable {
  std::string alias;
  std::string relation = {};  // the table's own name; empty: a query or a function
  uint32_t oid = 0;           // 0 likewise
  std::string schema = {};    // where the table stands under its own name
  // A column that is never NULL in a row of the table; -1: none.
  ColumnId present = -1;
  // Whether an outer join may give NULLs in place of a row.
  bool nullable = false;
  // Whether its system columns are found without its name: not one of the sides of a join.
  bool bare = true;
  // Whether it is the query that is being defined: a recursive reference.
  bool recursive = false;
  // Whether a definition keeps the names of its columns (stored/lookups.h). Its whole row then
  // has whatever columns there are, and needs none of them.
  bool keeps_names = false;
  // Whether it is a function that gives plain values: its name stands for the value, not for a row.
  bool plain_value = false;
  // For system columns: what the table's row is made of. The ids of its columns follow each other
  // from `first` on. Null: it is no table.
  const TableDescriptor* stored = nullptr;
  ColumnId first = -1;
  // Whether the row was there before INSERT .. ON CONFLICT DO UPDATE. -1: nobody tells.
  ColumnId updated = -1;
  // The columns that have its constant system columns if grouping sets may turn those into NULL.
  std::map<std::string_view, ColumnId> grouped_constants = {};

  bool IsGroupedConstant(ColumnId id) const;
};

bool IsSystemColumnName(std::string_view name);

class Scope {
 public:
  explicit Scope(const Scope* parent = nullptr) : parent_(parent) {}

  void Add(ScopeColumn column) { columns_.push_back(std::move(column)); }
  void AddTable(ScopeTable table) { tables_.push_back(std::move(table)); }
  const std::vector<ScopeColumn>& columns() const { return columns_; }
  const std::vector<ScopeTable>& tables() const { return tables_; }
  bool HasTable(std::string_view alias) const;
  // The stored or virtual table that `ref` qualifies a system column with, or the only one; null:
  // none. 42702 where there are several.
  SqlResult<const ScopeTable*> TableOf(const ast::ColumnRef& ref) const;
  // Whether `ref` is a system column of one of this query's own tables.
  bool HasSystemColumn(const ast::ColumnRef& ref) const;
  // Notes that these tables are a side of a join, which extends it with NULLs if `nullable`.
  void SetJoined(bool nullable);
  // Notes that no table has a row where the column `present` is NULL.
  void SetAbsentWithout(ColumnId present);
  // Sets ScopeTable::present of its only table.
  void SetPresent(ColumnId id) { tables_.back().present = id; }
  // ScopeTable::updated of the table that was added last.
  void SetUpdated(ColumnId id) { tables_.back().updated = id; }
  // REQUIRES: `name` outlives the scope.
  void SetGroupedConstant(size_t table, std::string_view name, ColumnId id) {
    tables_[table].grouped_constants[name] = id;
  }
  // Notes that its only table is a recursive reference.
  void SetRecursive() { tables_.back().recursive = true; }
  // Notes that `*` leaves out the last columns.
  void HideLast(size_t count) {
    for (size_t i = columns_.size() - count; i < columns_.size(); ++i) columns_[i].in_star = false;
  }
  // Sets ScopeColumn::is_new of the columns of its only table with a higher number, and
  // ScopeColumn::is_qualified of all.
  void HideColumnsAfter(uint32_t number);
  // Notes that its only table is a function that gives plain values.
  void SetPlainValue() { tables_.back().plain_value = true; }
  const Scope* parent() const { return parent_; }
  // The innermost table of that name; null if there is none.
  const ScopeTable* FindAlias(std::string_view alias) const;
  // Members of FROM that stand before and cannot be referred to, for an error that says so.
  void set_unseen(const Scope* unseen) { unseen_ = unseen; }

  // The column that `names` stand for, here or in an outer query. 42703, 42P01 (missing
  // FROM-clause entry), 42702.
  SqlResult<const ScopeColumn*> Find(const ast::ColumnRef& ref) const;
  // What `*` or `t.*` stands for, here only (t.* also further out).
  SqlResult<std::vector<ScopeColumn>> Expand(const ast::ColumnRef& ref) const;
  // The column of this name here, for USING and ORDER BY; -1: none, -2: several.
  ColumnId FindHere(std::string_view name) const;

  // Puts the columns of `other` behind these. 42712 for a table name that is there twice.
  SqlStatus Append(const Scope& other);

 private:
  const Scope* parent_;
  const Scope* unseen_ = nullptr;
  std::vector<ScopeColumn> columns_;
  SqlError MissingTable(const std::string& name, int position) const;
  const ScopeTable* FindTable(std::string_view schema, std::string_view alias) const;

  std::vector<ScopeTable> tables_;
};

// Refuses a column with too many names before its own (42601), or with another database than that
// of `view` (0A000), which may be null.
SqlStatus CheckQualifiers(const CatalogView* view, const ast::ColumnRef& ref);

}  // namespace steno::sql
