// Execution: one run of a planned statement: what its cursor needs to live, and the cursor. A
// suspended portal is an Execution that is kept. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "sql/exec/exec.h"
#include "sql/session/state/lookups/loaded_catalog.h"
#include "sql/session/state/statement_snapshot.h"
#include "sql/types/format_settings.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

class Identity;

class Execution {
 public:
  Execution(PlanPtr plan, std::vector<Datum> parameters, FormatSettings settings,
            FunctionHost* session, Identity* identity, Lookups lookups);
  Execution(const Execution&) = delete;

  ExecContext& context() { return context_; }
  EvalContext& eval() { return eval_; }
  const PlannedStatement& plan() const { return *plan_; }
  // How to wait for so many microseconds, on behalf of pg_sleep(); without it there is no waiting.
  void set_pause(std::function<Task<SqlStatus>(int64_t)> pause) { pause_ = std::move(pause); }

  // Reads in this view, whatever was read in since.
  void set_view(kv::ViewPtr view) { view_ = std::move(view); }
  const kv::ViewPtr& view() const { return view_; }

  Task<SqlStatus> Open();
  // The next rows: at least one, at most `max_rows` (0: a whole batch). False: there are no more.
  // 57014 when the session is interrupted.
  Task<SqlResult<bool>> Next(int64_t max_rows, Batch* out);
  // Runs to the end and keeps the rows for Next: for changes, which a client cannot leave half
  // done, and for cursors WITH HOLD, whose transaction ends. Afterwards the transaction is not used
  // any more.
  Task<SqlStatus> Finish();
  // As Finish, for rows that nobody waits for yet: where it fails, Next gives the rows before the
  // failure, and then the failure. REQUIRES: can_run_ahead.
  Task<SqlStatus> FinishAhead();
  // Whether FinishAhead has anything to do.
  bool can_run_ahead() const { return cursor_ != nullptr && !running_ && !failed_; }
  // Whether it still reads, and has to do that in a StatementSnapshot.
  bool needs_snapshot() const { return cursor_ != nullptr && TakesSnapshot(*plan_); }
  // Called before `snapshot` ends while rows are left. Finishes if they must not see what has been
  // written in it.
  Task<SqlStatus> Suspend(const StatementSnapshot* snapshot);
  // Its functions have written for rows that it has not given yet, inside so many savepoints.
  void NoteWritesAhead(size_t savepoints) { written_ahead_in_ = savepoints; }
  size_t written_ahead_in() const { return written_ahead_in_; }
  bool has_rows_left() const {
    return ready_row_ < ready_.rows() || gathered_row_ < gathered_.size();
  }
  // Whether Next or Finish has failed: rows may be lost then, and it must not go on.
  bool failed() const { return failed_; }
  // What Next gave has not arrived.
  void Fail() { failed_ = true; }
  // Rows that INSERT, UPDATE, DELETE has changed.
  int64_t affected_rows() const {
    return cursor_ == nullptr ? affected_rows_ : cursor_->affected_rows();
  }

 private:
  Task<SqlResult<bool>> Take(int64_t max_rows, Batch* out);
  Task<SqlResult<bool>> Pull(int64_t max_rows, Batch* out);
  Task<SqlStatus> Gather();
  void Detach();
  Task<SqlStatus> Pause();

  Identity& identity_;
  const PlanPtr plan_;
  Lookups lookups_;
  FormatSettings settings_;
  EvalContext eval_;
  ExecContext context_;
  kv::ViewPtr view_;
  std::function<Task<SqlStatus>(int64_t)> pause_;
  CursorPtr cursor_;
  int64_t affected_rows_ = 0;  // once there is no cursor any more
  bool ended_ = false;
  bool failed_ = false;
  bool running_ = false;             // somebody waits for its next rows
  std::optional<SqlError> failure_;  // comes behind the gathered rows
  size_t written_ahead_in_ = 0;
  Batch ready_;
  size_t ready_row_ = 0;  // of ready_: the first that was not given
  RowBuffer gathered_;    // comes behind ready_
  std::vector<Type> gathered_types_;
  size_t gathered_row_ = 0;
};

}  // namespace steno::sql
