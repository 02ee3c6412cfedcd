// ChangeQueue: what a statement with changes in WITH writes.
//
// All parts of such a statement see the tables as they were before it, and know of each other by
// RETURNING alone. So each part reads, computes its new rows, gives what it returns, and leaves the
// writing here; once the whole statement has read to its end the changes are written, part by part,
// and then what rests on all of them is checked (foreign keys).
//
// A row is changed by one part only: the first one to claim it.
//
// Thread-compatible.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "runtime/task.h"
#include "sql/exec/exec.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class ChangeQueue {
 public:
  using Step = std::function<Task<SqlStatus>()>;

  // `tracks_keys`: a part has to find its conflicts before anything is written.
  ChangeQueue(bool tracks_keys, bool shares_rows)
      : tracks_keys_(tracks_keys), shares_rows_(shares_rows) {}

  // Whether two parts may change the same row. If not, UPDATE, DELETE and MERGE need no claims.
  bool shares_rows() const { return shares_rows_; }
  // Charges the keys that were noted since the last call, until the statement ends. 53200.
  SqlStatus ChargeKeys(MemoryAccount* memory) {
    return memory->Charge(std::exchange(uncharged_bytes_, 0));
  }

  // Both run once, by Run; what they use outlives it.
  void Add(Step write, Step finish) {
    writes_.push_back(std::move(write));
    finishes_.push_back(std::move(finish));
  }

  enum class Change { kUpdate, kDelete };
  // Claims the row with this primary key. If another part has it, returns what that one does to it.
  std::optional<Change> Claim(kv::Key row, Change change) {
    uncharged_bytes_ += kEntryBytes + std::ssize(row);
    const auto [claim, is_new] = claims_.emplace(std::move(row), change);
    return is_new ? std::nullopt : std::optional(claim->second);
  }
  void Release(const kv::Key& row) { claims_.erase(row); }
  // For ON CONFLICT, which finds its rows only when it writes: later parts leave the row alone.
  void Overrule(const kv::Key& row) {
    if (claims_.contains(row)) overruled_.insert(row);
  }
  bool has_overruled() const { return !overruled_.empty(); }
  bool IsOverruled(const kv::Key& row) const { return overruled_.contains(row); }

  // The unique keys that parts have decided to take or to free, which ON CONFLICT must respect.
  bool tracks_keys() const { return tracks_keys_; }
  void SetTaken(const kv::Key& key, bool taken) {
    uncharged_bytes_ += kEntryBytes + std::ssize(key);
    taken_[key] = taken;
  }
  bool IsTaken(const kv::Key& key, bool is_stored) const {
    const auto found = taken_.find(key);
    return found == taken_.end() ? is_stored : found->second;
  }

  Task<SqlStatus> Run() {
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
  static constexpr int64_t kEntryBytes = 96;

  const bool tracks_keys_;
  const bool shares_rows_;
  int64_t uncharged_bytes_ = 0;
  std::map<kv::Key, bool> taken_;
  std::vector<Step> writes_;
  std::vector<Step> finishes_;
  std::map<kv::Key, Change> claims_;
  std::set<kv::Key> overruled_;
};

// Runs both steps now, or leaves them to the statement's queue, if it has one.
Task<SqlStatus> WriteOrQueue(ChangeQueue::Step write, ChangeQueue::Step finish,
                             ExecContext* context);

// Whether the statement changes something in WITH.
bool HasChangesInWith(const PlannedStatement& plan);
// Returns null unless it does.
std::unique_ptr<ChangeQueue> MakeChangeQueue(const PlannedStatement& plan);

// The statement's root, behind whose last row the parts that nobody has read to their end run, and
// all changes are written. REQUIRES: context->changes is `queue`.
CursorPtr MakeWithChanges(const PlannedStatement& plan, std::unique_ptr<ChangeQueue> queue,
                          ExecContext* context);

}  // namespace steno::sql
