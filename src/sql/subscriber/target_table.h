// TargetTable: the SQL that applies a publisher's changes to one local table. Columns are matched
// by name; values stay parameters. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/changes/pgoutput_reader.h"

namespace steno::sql {

struct BoundStatement {
  std::string sql;
  std::vector<std::optional<std::string>> parameters;
};

struct LocalTable {
  TablePtr table;
  std::string schema;
  std::string name;  // quoted and qualified
};

// 55000 unless `local` can take the columns.
SqlStatus CheckTargetColumns(const TableDescriptor& local, const std::vector<std::string>& columns);

class TargetTable {
 public:
  // 55000 if the local table lacks a column.
  static SqlResult<TargetTable> Make(const RemoteRelation& remote, const LocalTable& target);

  const std::string& name() const { return name_; }
  size_t width() const { return columns_.size(); }
  bool has_triggers() const { return has_triggers_; }
  // True if the publisher sends a GENERATED ALWAYS identity column, which UPDATE cannot assign.
  bool has_fixed_column() const;

  // REQUIRES, here and below: the rows have width() values.
  BoundStatement Insert(std::span<const RemoteRow> rows) const;
  // 55000 if the publisher sends no key.
  SqlResult<BoundStatement> Delete(const RemoteRow& old_row) const;
  // The statement finds no row if a fixed column changes.
  SqlResult<BoundStatement> Update(const RemoteRow& old_row, const RemoteRow& new_row) const;
  // Deletes the row and inserts it again. It keeps the values that the publisher does not send.
  SqlResult<BoundStatement> Replace(const RemoteRow& old_row, const RemoteRow& new_row) const;
  // Returns the table's name and the row's key, for error messages.
  std::string DescribeRow(const RemoteRow& row) const;

 private:
  struct Column {
    std::string name;      // quoted
    bool is_key = false;   // it is used to find the row
    bool fixed = false;    // UPDATE cannot assign it
    bool as_text = false;  // its type has no equality
  };
  SqlStatus AddCondition(const RemoteRow& old_row, BoundStatement* statement) const;

  std::string name_;
  std::vector<Column> columns_;
  std::vector<std::string> local_columns_;  // quoted; those that the publisher does not have
  bool key_is_unique_ = true;
  bool has_triggers_ = false;
};

}  // namespace steno::sql
