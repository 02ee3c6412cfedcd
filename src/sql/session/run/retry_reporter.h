// RetryReporter: tells the node's RetryWatch how a session's statements end. Thread-compatible.
#pragma once

#include "sql/session/state/session_state.h"

namespace steno::sql {

class RetryReporter {
 public:
  // `state` outlives it.
  explicit RetryReporter(SessionState* state) : state_(*state) {}

  // Call it before each statement or commit of the client.
  void Begin();
  void Succeed();
  // Adds advice to a serialization failure, which the client is about to get.
  void Fail(bool at_commit, SqlError* error);

 private:
  Application CurrentApplication() const;

  SessionState& state_;
  bool is_read_committed_ = false;  // a failed commit has reset the transaction's settings
  bool is_retry_ = false;           // the transaction has been counted as one
};

}  // namespace steno::sql
