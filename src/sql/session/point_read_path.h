// PointReadPath: the fast path for a SELECT of one row by its key, outside a block or in one.
//
//   TryExecute, TryQuery ─┬─ the statement has a QuickPoint, and nothing is out of the ordinary:
//                         │  key ─► kv TryGet ─► row, as if all messages had been carried out
//                         ├─ only the row is at another node: FetchRow, and once more
//                         └─ otherwise nothing is done, and the messages take the general path
//
// The answer is the one that the general path returns. The plan is one that it would use again, and
// the read checks the plan's guards. The read is linearizable by itself. In a block it belongs to
// the transaction: the commit validates it, and the statement log has it. Only FetchRow waits; if
// it is interrupted, the general path reports that. Thread-compatible.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sql/session/session.h"
#include "sql/session/txn_driver.h"

namespace steno::sql {

class PointReadPath {
 public:
  // All outlive it.
  PointReadPath(SessionState* state, SessionPlanner* planner, PreparedStatements* statements,
                Portals* portals, TxnDriver* driver, StatementMonitor* monitor)
      : state_(*state),
        services_(state->services()),
        txn_(state->txn()),
        planner_(*planner),
        statements_(*statements),
        portals_(*portals),
        driver_(*driver),
        monitor_(*monitor) {}

  // As the methods of Session.
  bool TryExecute(const QuickCall& call, QuickAnswer* answer);
  bool TryQuery(std::string_view sql, QuickAnswer* answer);
  bool LacksRow() const { return read_.lacking != nullptr; }
  Task<bool> FetchRow();

  // What the general path takes over if this one has not answered: the result of TryQuery's lookup
  // in the plan cache, and what has interrupted FetchRow.
  std::optional<PreparedPtr> TakeCached() { return std::exchange(found_cached_, std::nullopt); }
  Interrupt::Reason TakeInterrupt() {
    return std::exchange(read_.interrupted, Interrupt::Reason::kNone);
  }

 private:
  // Kept between statements for its memory.
  struct Read {
    std::vector<Datum> parameters;
    kv::Key key;
    std::string value;
    PreparedPtr statement;
    PreparedPtr lacking;  // its row is to be had from another node
    // Whether that had one, in `value`: from FetchRow, and for the call that follows it.
    std::optional<bool> fetched;
    std::optional<bool> found;
    // What they are the answer to.
    kv::Key fetched_key;
    std::shared_ptr<const QuickPoint> fetched_by;
    int64_t asked_micros = 0;  // when that node was asked
    Interrupt::Reason interrupted = Interrupt::Reason::kNone;
  };

  // Returns false if the session's state rules the fast path out.
  bool Begin();
  // Returns the statement that the messages name, if it is a point read with a valid plan.
  PreparedPtr Find(const QuickCall& call);
  // Decodes them into read_. Returns false if one is NULL or invalid.
  bool TakeParameters(const PreparedStatement& statement, const QuickCall& call);
  bool Answer(const PreparedPtr& statement, bool simple, QuickAnswer* answer);
  // Both return whether the row exists, or nullopt if they cannot tell without waiting.
  std::optional<bool> ReadAlone(const PreparedPtr& statement);
  std::optional<bool> ReadInBlock(const PreparedStatement& statement);

  SessionState& state_;
  const SessionServices& services_;
  Transaction& txn_;
  SessionPlanner& planner_;
  PreparedStatements& statements_;
  Portals& portals_;
  TxnDriver& driver_;
  StatementMonitor& monitor_;
  Read read_;
  std::optional<PreparedPtr> found_cached_;
};

}  // namespace steno::sql
