// PendingRows: the changes that a statement has decided on for one table, and not written yet.
//
// They are written together at the end, so that rows can exchange unique keys, or earlier if a
// function is about to look at tables (open_writers.h). Rows that have spilled are written in
// chunks; see RowWriter::BeginChunks.
//
// Thread-compatible.
#pragma once

#include <utility>

#include "sql/exec/row_writer.h"
#include "sql/exec/write/open_writers.h"
#include "sql/exec/write/row_pairs.h"

namespace steno::sql {

class PendingRows {
 public:
  // Both outlive it.
  PendingRows(RowWriter* writer, ExecContext* context);

  // All take full rows of the table. Old rows are locked.
  SqlStatus Insert(Row row) { return added_.Add(std::move(row)); }
  SqlStatus Update(Row old_row, Row new_row) {
    return updated_.Add(std::move(old_row), std::move(new_row));
  }
  SqlStatus Delete(Row row) { return removed_.Add(std::move(row)); }
  // The caller has locked the rows that it deletes FOR UPDATE, which saves Write a request.
  void NoteDeletionsLocked() { deletions_locked_ = true; }

  // RowWriter::Announce for all rows. REQUIRES: the statement has a ChangeQueue.
  Task<SqlStatus> Announce();
  Task<SqlStatus> Write();

 private:
  Task<SqlStatus> WriteEarly();
  Task<SqlResult<bool>> NeedsTakenKey();
  Task<SqlStatus> AnnounceAll(const RowBuffer* rows, bool taken);
  // `new_rows` is null for deletions.
  SqlStatus DropOverruled(std::vector<Row>* old_rows, std::vector<Row>* new_rows) const;

  RowWriter& writer_;
  ExecContext& context_;
  RowBuffer removed_;
  RowPairs updated_;
  RowBuffer added_;
  // A row needs a unique key that a later row may still give up, so the rest waits for the end.
  bool waits_for_end_ = false;
  bool deletions_locked_ = false;
  const OpenWriters::Buffer registration_;
};

}  // namespace steno::sql
