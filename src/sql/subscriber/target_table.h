// TargetTable: the SQL that applies a publisher's changes to one local table. Columns are matched
// by name; values stay parameters. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/changes/pgoutput_reader.h"
#include "sql/workers/bound_statement.h"

namespace steno::sql {

struct LocalTable {
  TablePtr table;
  std::string schema;
  std::string name;  // quoted and qualified; only for messages

  // What SQL calls the table.
  std::string by_id() const { return RelationById(table->id); }
  // Returns a statement that names only this table, and runs as its owner.
  BoundStatement AsOwner(std::string sql) const;
};

// The statement takes all tables at once, because a subscriber further on may have foreign keys
// between them. It evaluates nothing itself, and the triggers of each table run as its owner.
BoundStatement TruncateOf(std::span<const LocalTable> tables, bool restart_identity);

// 55000 unless `local` can take the columns.
SqlStatus CheckTargetColumns(const TableDescriptor& local, const std::vector<std::string>& columns);

bool IsGeneratedColumn(const TableDescriptor& local, const std::string& column);

class TargetTable {
 public:
  // `generated`: the publisher's generated columns. Those that are generated here too are computed
  // again, and only serve as keys. 55000 if the local table cannot take one of the others.
  static SqlResult<TargetTable> Make(const RemoteRelation& remote, const LocalTable& target,
                                     const std::vector<std::string>& generated);

  const LocalTable& local() const { return local_; }
  const std::string& name() const { return local_.name; }
  size_t width() const { return columns_.size(); }
  // True if a change cannot find its row without the old values of all columns.
  bool needs_old_row() const { return may_have_duplicates_; }
  bool has_triggers() const { return has_triggers_; }
  // True if the publisher sends a GENERATED ALWAYS identity column, which UPDATE cannot assign.
  bool has_fixed_column() const;

  // REQUIRES, here and below: the rows have width() values.
  BoundStatement Insert(std::span<const RemoteRow> rows) const;
  // 55000 if the publisher sends no key. The key need not be unique here, so the caller has to roll
  // back if one of these three statements changes several rows.
  SqlResult<BoundStatement> Delete(const RemoteRow& old_row) const;
  // The statement finds no row if a fixed column changes.
  SqlResult<BoundStatement> Update(const RemoteRow& old_row, const RemoteRow& new_row) const;
  // Deletes the row and inserts it again if a fixed column changes. It keeps the values that the
  // publisher does not send. REQUIRES: has_fixed_column().
  SqlResult<BoundStatement> Replace(const RemoteRow& old_row, const RemoteRow& new_row) const;
  // True if a local key has further columns, in which the publisher's rows have known values.
  bool can_tell_foreign_rows() const { return !own_values_.empty(); }
  // Selects the rows that match the publisher's key, but have other values in those columns.
  // REQUIRES: can_tell_foreign_rows().
  SqlResult<BoundStatement> SelectForeignRows(const RemoteRow& old_row) const;
  // The further columns of such keys whose values only an insert can tell, because a trigger, a
  // function or a domain fills them. Quoted.
  const std::set<std::string>& filled_columns() const { return filled_columns_; }
  void IgnoreFilledColumn(const std::string& column) { filled_columns_.erase(column); }
  SqlResult<BoundStatement> SelectRows(const RemoteRow& old_row) const;
  // Inserts the row again without its value in a filled column, and returns a row if it gets
  // another value there. The caller has to roll that back. REQUIRES: the key matches one row.
  SqlResult<BoundStatement> Refill(const RemoteRow& old_row, const std::string& column) const;
  // Returns the table's name and the row's key, for error messages.
  std::string DescribeRow(const RemoteRow& row) const;
  SqlError NoReplicaIdentity() const;

 private:
  // What the operator = says about two values of a type.
  enum class Equality {
    kExact,
    kLoose,  // different values can be equal, such as 1.0 and 1.00
    kNone,   // it is missing, or compares something else, such as areas
  };
  struct Column {
    std::string name;  // quoted
    Type type;
    bool is_key = false;  // it is used to find the row
    bool fixed = false;   // UPDATE cannot assign it
    Equality equality = Equality::kExact;
  };
  static Equality EqualityOfColumn(const ColumnDescriptor& column);
  void ExamineLocalKeys(const RemoteRelation& remote, const TableDescriptor& local);
  // With `picks_one`, the condition holds for only one of several matching rows.
  SqlStatus AddCondition(const RemoteRow& old_row, bool picks_one, BoundStatement* statement) const;

  LocalTable local_;
  std::vector<Column> columns_;
  std::vector<size_t> assigned_;            // the positions of those that are not computed
  std::vector<std::string> local_columns_;  // quoted; those that the publisher does not have
  // What the publisher's rows have in the key columns that it does not send, by quoted name.
  std::map<std::string, std::pair<Type, std::string>> own_values_;
  std::set<std::string> filled_columns_;
  bool full_identity_ = false;
  bool may_have_duplicates_ = false;  // the publisher's equal rows can all be here
  bool has_triggers_ = false;
};

}  // namespace steno::sql
