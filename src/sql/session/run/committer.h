// Committer: commits a session's transaction once, after its deferred triggers and constraints and
// its cursors WITH HOLD. TxnDriver decides about retries. Thread-compatible.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/session/plans/portals.h"
#include "sql/session/state/session_state.h"

namespace steno::sql {

// The settings that BEGIN and SET TRANSACTION decide, by name.
using SavedModes = std::vector<std::pair<std::string_view, std::string>>;
SavedModes SaveModes(const Settings& settings);
// Begins a transaction block with the modes of an earlier one. REQUIRES: the session is idle.
SqlStatus BeginBlockWith(const SavedModes& modes, int64_t start_micros, SessionState* state);

class Committer {
 public:
  // Both outlive it.
  Committer(SessionState* state, Portals* portals)
      : state_(*state), txn_(state->txn()), portals_(*portals) {}

  // Ends the transaction, also if it fails.
  Task<SqlStatus> Commit();
  // COMMIT or ROLLBACK in PL/pgSQL. Begins the next transaction, also if it fails.
  Task<SqlStatus> EndInProcedure(bool commit, bool chain);
  // Runs the checks that are not deferred any more; `at_commit`: all.
  Task<SqlStatus> CheckDeferred(bool at_commit);

 private:
  Task<SqlStatus> Prepare();

  SessionState& state_;
  Transaction& txn_;
  Portals& portals_;
};

}  // namespace steno::sql
