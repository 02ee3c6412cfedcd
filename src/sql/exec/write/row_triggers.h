// RowTriggers: the triggers of a table, at the moments when a statement has to fire them.
//
//   Begin ──► BEFORE .. FOR EACH STATEMENT
//   Before ─► BEFORE .. FOR EACH ROW: may change what is written, or leave the row alone
//   Note ───► remembers the row for
//   Test ───► the WHEN of its AFTER triggers, before the statement goes on, and
//   Finish ─► AFTER .. FOR EACH ROW, then AFTER .. FOR EACH STATEMENT
//
// Statement triggers fire once for a table and event, however many parts and cascades of the
// statement change the table.
//
// A partitioned table fires its own statement triggers, and the row triggers of each row's
// partition. A row that moves is deleted from one partition and inserted into another.
//
// Without triggers nothing costs more than a test. Thread-compatible.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sql/exec/calls/routines.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

class PendingRows;  // pending_rows.h

// What the RowTriggers of one statement share for a table and event.
struct TriggeredChange {
  int open = 0;  // begun and not finished
  std::vector<int> assigned;
  RowBuffer old_rows;
  RowBuffer new_rows;
};

class RowTriggers {
 public:
  // The rows whose AFTER triggers are due, in the order in which they were written.
  // Each row has the number of its RowTriggers in `sources`.
  struct DueRows {
    std::vector<RowTriggers*> sources;
    RowBuffer rows;    // the old row, the new row, the number
    RowBuffer tested;  // for the first of them: ChangedRows::tested
    bool is_testing = false;
    std::vector<RowTriggers*> begun;  // whose statement triggers are not tested yet
  };

  // `event` and `assigned` as of ChangedRows. A statement with several events passes the same `due`
  // for all of them. The pointers outlive it.
  RowTriggers(TablePtr table, char event, std::vector<int> assigned, ExecContext* context,
              DueRows* due = nullptr);
  RowTriggers(const RowTriggers&) = delete;

  bool idle() const { return idle_; }
  const TableDescriptor& table() const { return *table_; }
  bool is_view() const { return table_->is_view; }
  Task<SqlStatus> Begin();
  // Returns whether there are BEFORE ROW or INSTEAD OF triggers.
  bool fires_before() const { return fires_before_; }
  // Returns the most that any of these may use.
  Task<SqlResult<SessionUse>> FindSessionUse() const;
  // Returns whether the row may be written. Either row may be null. If an update moves the row to a
  // partition whose trigger skips it, the old row is passed to `pending` for deletion.
  Task<SqlResult<bool>> Before(const Row* old_row, Row* new_row, PendingRows* pending = nullptr);
  // Remembers a row that is written. 53200.
  SqlStatus Note(const Row* old_row, const Row* new_row);
  SqlStatus NoteInserted(const std::vector<Row>& rows);
  // Whether AFTER ROW triggers have conditions, and whether these call user-defined functions. Such
  // a function has to see its row and the earlier ones, so Test must follow each single row.
  bool has_conditions() const { return conditions_ != Conditions::kNone; }
  bool tests_each_row() const { return conditions_ == Conditions::kWithCalls; }
  // Evaluates the conditions for the rows that were noted since the last call, also by those who
  // share `due`. REQUIRES: the rows are written, or in a buffer of open_writers.h.
  Task<SqlStatus> Test();
  // The same for AFTER STATEMENT triggers. Finish does it, unless it was done just before.
  Task<SqlStatus> TestStatements();
  Task<SqlStatus> Finish();

 private:
  enum class Conditions : uint8_t { kNone, kBuiltIn, kWithCalls };
  struct DueRow {
    const RowTriggers* of = nullptr;
    Row first;
    Row second;

    const Row* old_row() const { return of->event_ == 'i' ? nullptr : &first; }
    const Row* new_row() const {
      if (of->event_ == 'd') return nullptr;
      return of->event_ == 'i' ? &first : &second;
    }
  };

  static Conditions ConditionsOf(const TableDescriptor& table, char event);
  static DueRow Unpack(Row packed, const std::vector<RowTriggers*>& sources);
  Task<SqlStatus> TestRows();
  ChangedRows Change() const { return {table_, event_, &assigned_}; }
  bool Has(char timing, bool each_row) const;
  bool HasTransitionTables() const;
  SqlStatus NoteDue(const Row* old_row, const Row* new_row);
  Task<SqlStatus> FireAfterRows();
  // For a partitioned table; see PartitionTree::Leaf::number.
  RowTriggers& OfLeaf(size_t leaf, char event);
  Task<SqlResult<bool>> BeforeInLeaf(size_t leaf, char event, const Row* old_row, Row* new_row);
  Task<SqlResult<bool>> BeforeInPartitions(const Row* old_row, Row* new_row, PendingRows* pending);
  SqlStatus NoteInPartitions(const Row* old_row, const Row* new_row);

  const TablePtr table_;
  const char event_;
  const std::vector<int> assigned_;
  ExecContext& context_;
  const bool idle_;
  const bool fires_before_;
  const Conditions conditions_;
  std::string statement_tested_;  // see ChangedRows::tested
  DueRows own_due_;
  DueRows& due_;
  std::map<std::pair<size_t, char>, std::unique_ptr<RowTriggers>> leaves_;  // by leaf and event
  std::shared_ptr<TriggeredChange> shared_;  // between Begin and Finish
  size_t source_ = SIZE_MAX;                 // in due_.sources
  // For transition tables.
  RowBuffer old_rows_;
  RowBuffer new_rows_;
};

// The ordinals that assignments write.
std::vector<int> OrdinalsOf(const std::vector<Assignment>& assignments);
// Adds the generated columns that are computed from the assigned ones.
std::vector<int> WithGenerated(std::vector<int> assigned, const RowRules& rules);

}  // namespace steno::sql
