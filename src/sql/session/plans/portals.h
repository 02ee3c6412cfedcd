// The portals and cursors of a session, and how the end of a transaction or savepoint ends them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sql/session/plans/execution.h"
#include "sql/session/plans/prepared_statement.h"
#include "sql/session/state/context_scope.h"

namespace steno::sql {

// The origin of parameters that were read with a plan's user-defined types, which may be stale.
struct ParameterSource {
  std::vector<NamedType> types;
  std::function<SqlResult<std::vector<Datum>>(const FormatSettings&)> read;
};

// A statement with its parameters, to be executed as a whole or in pieces; also a cursor.
struct Portal {
  std::string name;
  uint64_t serial = 0;  // set by Portals::Add
  PreparedPtr statement;
  std::vector<Datum> parameters;
  std::shared_ptr<const ParameterSource> parameter_source;  // null: they cannot be stale
  std::unique_ptr<Execution> execution;                     // null: has not begun, or has ended
  bool ended = false;
  bool spent = false;  // failed, or done with nothing to give: cannot be run again
  int64_t rows = 0;    // given so far
  RunContext context;  // only its savepoints are set until there is an execution
  kv::ViewPtr view;    // to begin in; null: that of its first Execute
  bool is_cursor = false;
  // WITH HOLD: it outlives the transaction that commits it, and then needs none.
  bool hold = false;
  bool held = false;
  bool holding = false;  // held, if the commit in progress succeeds
  PlanPtr plan;          // once it has begun
  Batch current;         // of a cursor: the row that it is on; empty: none
  // Of a cursor, for WHERE CURRENT OF.
  std::shared_ptr<const RowWatch> watch;
  // SCROLL: the rows that were read so far, and where the cursor is among them.
  struct Scroll {
    RowBuffer rows;
    int64_t at = 0;
    bool complete = false;
  };
  std::optional<Scroll> scroll;
  // Declared with neither SCROLL nor NO SCROLL: the rows so far, while they are few. The first move
  // backward turns them into `scroll`.
  std::optional<RowBuffer> history;
  int64_t history_bytes = 0;
  // What an EXECUTE or a FETCH gives, by what its name meant at Bind.
  std::optional<std::vector<ResultColumn>> named_columns;
  // Set while it runs. A function that it calls must then neither close it nor fetch from it.
  std::weak_ptr<bool> activation;

  // The portal is active as long as the result exists, which may outlive it.
  [[nodiscard]] std::shared_ptr<bool> Activate() {
    auto token = std::make_shared<bool>();
    activation = token;
    return token;
  }
  // Gives it the session's current role and settings. It stays in its savepoint.
  void TakeContextOf(const SessionState& state);
  // 55000 if it has failed: it must neither continue after the lost rows nor begin again.
  SqlStatus CheckRunnable() const;
  // Whether it has computed rows that it has not returned yet.
  bool has_rows_ahead() const;
  bool active() const { return !activation.expired(); }
  const std::vector<ResultColumn>& columns() const {
    return named_columns.has_value() ? *named_columns : statement->columns;
  }
  // Returns rows of a cursor without the keys that it keeps for WHERE CURRENT OF.
  Batch WithoutKeys(Batch batch) const;
  // Sets `current`. REQUIRES: the batch is not empty.
  void MoveToLastRow(const Batch& batch);
  bool returns_rows() const {
    return named_columns.has_value() ? !named_columns->empty() : statement->returns_rows;
  }
};

// A portal may run inside savepoints that are younger than it, and compute rows there that it
// returns only after a rollback to them. Their locks must then survive the rollback. Their writes
// cannot, so the portal must fail.
class WorkAhead {
 public:
  // Called before the portal runs. Both outlive it.
  WorkAhead(SessionState* state, Portal* portal);
  ~WorkAhead();
  WorkAhead(const WorkAhead&) = delete;

 private:
  SessionState& state_;
  Portal& portal_;
  const bool reads_;  // the execution is not finished yet
  int64_t written_bytes_ = 0;
  int64_t inner_statements_ = 0;
  size_t session_locks_ = 0;
  SessionLocks::TransactionCounts advisory_locks_;
};

// While it lives, a portal's execution may go on: in the portal's context, and in a snapshot.
class PortalRun {
 public:
  // Both outlive it. `portal` has an execution.
  PortalRun(SessionState* state, Portal* portal)
      : state_(*state),
        portal_(*portal),
        ahead_(state, portal),
        scope_(state),
        snapshot_(&state->txn(), portal->execution->needs_snapshot()) {}
  ~PortalRun() { state_.txn().EndInner(std::move(outer_view_)); }
  PortalRun(const PortalRun&) = delete;

  Task<SqlStatus> Begin(ContextScope::Trigger trigger);
  const StatementSnapshot* snapshot() const { return &snapshot_; }

 private:
  SessionState& state_;
  Portal& portal_;
  const WorkAhead ahead_;
  ContextScope scope_;
  const StatementSnapshot snapshot_;
  kv::ViewPtr outer_view_;  // of the statement that runs the portal; null: not replaced
};

// Thread-compatible.
class Portals {
 public:
  // `state` outlives it.
  explicit Portals(SessionState* state) : state_(*state), txn_(state->txn()) {}

  // Returns null if there is none. The pointer is valid until the portal is closed.
  Portal* Find(const std::string& name);
  // The same, but fails with 34000, as the protocol's messages do.
  SqlResult<Portal*> Get(const std::string& name);
  // Replaces one of the same name. It belongs to the innermost savepoint.
  void Add(Portal portal);
  uint64_t last_serial() const { return last_serial_; }
  // Whether a portal that was added after the one with that serial is still open.
  bool HasAddedSince(uint64_t serial) const;
  void Erase(const std::string& name) { portals_.erase(name); }
  void Clear() { portals_.clear(); }
  // Whether the end of the KV transaction would close a cursor.
  bool HasCursorsOfTransaction() const;
  // CLOSE ALL.
  void CloseCursors();
  // `now`: the creation time of portals that are not cursors.
  std::vector<FunctionHost::CursorInfo> List(int64_t now) const;

  // Returns the names of the queries that are bound but not opened, other than `running`.
  std::vector<std::string> ListUnopened(const Portal* running) const;
  // Whether one of them has no view yet.
  bool LackView() const;
  // Gives those portals the transaction's present view.
  Task<SqlStatus> TakeView();
  // Called before a change. Reads all other open portals to their end, so that they return what was
  // there when they were opened, and not what the transaction writes afterwards.
  Task<SqlStatus> FinishOthers(const Portal* running);
  // The same for those portals that could see what `plan` writes.
  Task<SqlStatus> FinishBefore(const PlannedStatement* plan, const Portal* running);
  // Whether a portal of another role than `role` has calls of volatile functions left to make.
  bool HasCallsLeft(DescriptorId role) const;
  // Reads those portals to their end.
  Task<SqlStatus> FinishCalls(DescriptorId role);
  // Called before a commit. Reads cursors WITH HOLD to their end, so that they need no transaction.
  Task<SqlStatus> Hold();
  // Keeps newly held cursors if the commit succeeded, and drops them if it failed.
  void AfterCommit(bool committed);
  // Ends all executions that read through the KV transaction.
  void BeforeEnd(Transaction::Ends ends);
  // RELEASE SAVEPOINT: the savepoint's portals now belong to what is around it.
  void AfterRelease();
  // ROLLBACK TO SAVEPOINT, which has left so many.
  void AfterRollbackTo(size_t savepoints);

 private:
  Task<SqlStatus> ReadAhead(Portal* portal);

  SessionState& state_;
  Transaction& txn_;
  std::map<std::string, Portal> portals_;
  uint64_t last_serial_ = 0;
};

}  // namespace steno::sql
