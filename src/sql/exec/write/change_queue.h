// ChangeQueue: what a statement with changes in WITH writes.
//
// All parts of such a statement see the tables as they were before it, and know of each other by
// RETURNING alone. So each part reads, computes its new rows, gives what it returns, and leaves the
// writing here; once the whole statement has read to its end the changes are written, part by part,
// and then what rests on all of them is checked (foreign keys).
//
// A volatile function or a trigger has to see what the parts have done so far. So they write before
// one is called, and the statement's snapshot hides these rows from the other parts. The same holds
// for ON CONFLICT, if another part changes its table.
//
// A row is changed by one part only: the first one to claim it.
//
// Thread-compatible.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "runtime/task.h"
#include "sql/exec/exec.h"
#include "sql/exec/write/key_set.h"
#include "sql/exec/write/open_writers.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class ChangeQueue {
 public:
  using Step = std::function<Task<SqlStatus>()>;

  // `tracks_keys`: a part has to find its conflicts before anything is written.
  ChangeQueue(bool tracks_keys, bool shares_rows, RowStorage storage, const ExecContext* context)
      : context_(*context),
        snapshot_(context->ReadSnapshot()),
        tracks_keys_(tracks_keys),
        shares_rows_(shares_rows),
        taken_(storage),
        claims_(storage),
        overruled_(storage),
        registration_(context->writers, [this] { return WriteEarly(); }) {}

  // Whether a part may write now, for a function that is about to be called.
  bool may_write_early() const { return !is_ending_ && context_.ReadSnapshot() == snapshot_; }

  // Whether ON CONFLICT has all parts write, both before and after it takes a batch of rows.
  bool writes_for_conflicts() const { return writes_for_conflicts_; }
  // REQUIRES: the statement has a snapshot.
  void WriteForConflicts() { writes_for_conflicts_ = true; }

  // Whether all parts have read to their end.
  bool is_ending() const { return is_ending_; }

  // Whether two parts may change the same row. If not, UPDATE, DELETE and MERGE need no claims.
  bool shares_rows() const { return shares_rows_; }

  // For a part that has read to its end. Both run once; what they use outlives Run.
  void Add(Step write, Step finish) {
    writes_.push_back(std::move(write));
    finishes_.push_back(std::move(finish));
  }

  enum class Change : uint8_t { kUpdate = 1, kDelete };
  // Claims the row with this primary key. If another part has it, returns what that one does to it.
  SqlResult<std::optional<Change>> Claim(const kv::Key& row, Change change) {
    ASSIGN_OR_RETURN(const uint8_t other, claims_.TagOf(row));
    if (other != 0) return std::optional(static_cast<Change>(other));
    RETURN_IF_ERROR(claims_.SetTag(row, static_cast<uint8_t>(change)));
    return std::optional<Change>();
  }
  SqlStatus Release(const kv::Key& row) { return claims_.SetTag(row, 0); }
  // For ON CONFLICT, which finds its rows only when it writes: later parts leave the row alone.
  SqlStatus Overrule(const kv::Key& row) {
    ASSIGN_OR_RETURN(const bool is_claimed, claims_.Contains(row));
    has_overruled_ |= is_claimed;
    if (is_claimed) RETURN_IF_ERROR(overruled_.Insert(row));
    // A part that has not read the row yet will see it as it was.
    if (is_claimed || !shares_rows_) return {};
    return claims_.SetTag(row, static_cast<uint8_t>(Change::kUpdate));
  }
  bool has_overruled() const { return has_overruled_; }
  SqlResult<bool> IsOverruled(const kv::Key& row) const { return overruled_.Contains(row); }

  // The unique keys that parts have decided to take or to free, which ON CONFLICT must respect.
  bool tracks_keys() const { return tracks_keys_; }
  SqlStatus SetTaken(const kv::Key& key, bool taken) {
    return taken_.SetTag(key, taken ? kTaken : kFreed);
  }
  SqlResult<bool> IsTaken(const kv::Key& key, bool is_stored) const {
    ASSIGN_OR_RETURN(const uint8_t tag, taken_.TagOf(key));
    return tag == 0 ? is_stored : tag == kTaken;
  }

  Task<SqlStatus> Run() {
    is_ending_ = true;
    for (std::vector<Step>* steps : {&writes_, &finishes_}) {
      for (const Step& step : *steps) {
        SqlStatus done = co_await step();
        CO_RETURN_IF_ERROR(done);
      }
      steps->clear();
    }
    co_return SqlStatus();
  }

 private:
  static constexpr uint8_t kTaken = 1;
  static constexpr uint8_t kFreed = 2;

  Task<SqlStatus> WriteEarly() {
    if (!may_write_early()) co_return SqlStatus();
    const std::vector<Step> writes = std::exchange(writes_, {});
    for (const Step& write : writes) {
      SqlStatus done = co_await write();
      CO_RETURN_IF_ERROR(done);
    }
    co_return SqlStatus();
  }

  const ExecContext& context_;
  const kv::SavepointToken snapshot_;
  const bool tracks_keys_;
  const bool shares_rows_;
  KeySet taken_;
  std::vector<Step> writes_;
  std::vector<Step> finishes_;
  KeySet claims_;
  KeySet overruled_;
  bool has_overruled_ = false;
  bool is_ending_ = false;
  bool writes_for_conflicts_ = false;
  // It precedes the buffers of the parts, so those that have ended write first.
  const OpenWriters::Buffer registration_;
};

// Runs both steps now, or leaves them to the statement's queue, if it has one.
Task<SqlStatus> WriteOrQueue(ChangeQueue::Step write, ChangeQueue::Step finish,
                             ExecContext* context);

// Whether the statement changes something in WITH.
bool HasChangesInWith(const PlannedStatement& plan);
// Returns null unless it does.
std::unique_ptr<ChangeQueue> MakeChangeQueue(const PlannedStatement& plan,
                                             const ExecContext& context);

// The statement's root, behind whose last row the parts that nobody has read to their end run, and
// all changes are written. REQUIRES: context->changes is `queue`.
CursorPtr MakeWithChanges(const PlannedStatement& plan, std::unique_ptr<ChangeQueue> queue,
                          ExecContext* context);

}  // namespace steno::sql
