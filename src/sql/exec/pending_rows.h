// PendingRows: the changes that a statement has decided on for one table, and not written yet.
//
// They are written together at the end, so that rows can exchange unique keys, or earlier if a
// function is about to look at tables (open_writers.h).
//
// Thread-compatible.
#pragma once

#include <utility>
#include <vector>

#include "sql/exec/open_writers.h"
#include "sql/exec/row_writer.h"

namespace steno::sql {

class PendingRows {
 public:
  // Both outlive it.
  PendingRows(RowWriter* writer, ExecContext* context);

  // All take full rows of the table. Old rows are locked.
  void Insert(Row row) { added_.push_back(std::move(row)); }
  void Update(Row old_row, Row new_row) {
    old_rows_.push_back(std::move(old_row));
    new_rows_.push_back(std::move(new_row));
  }
  void Delete(Row row) { removed_.push_back(std::move(row)); }

  // RowWriter::Announce for all rows.
  Task<SqlStatus> Announce();
  Task<SqlStatus> Write();

 private:
  Task<SqlStatus> WriteEarly();
  void DropOverruled();

  RowWriter& writer_;
  ExecContext& context_;
  std::vector<Row> removed_;
  std::vector<Row> old_rows_;
  std::vector<Row> new_rows_;
  std::vector<Row> added_;
  // A row needs a unique key that a later row may still give up, so the rest waits for the end.
  bool waits_for_end_ = false;
  const OpenWriters::Buffer registration_;
};

}  // namespace steno::sql
