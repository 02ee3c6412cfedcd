// The parts of a session that take part in its transactions. All outlive the Transaction.
#pragma once

#include "sql/services/advisory_locks.h"
#include "sql/services/commit_hooks.h"
#include "sql/services/table_locks.h"
#include "sql/session/state/session_txn.h"
#include "sql/temporary/temporary_store.h"

namespace steno::sql {

class SessionSequences;

struct TransactionParts {
  CommitHooks* hooks = nullptr;
  TemporaryStore* temporary = nullptr;
  TableUses* table_uses = nullptr;
  SessionSequences* sequences = nullptr;
  SessionLocks* locks = nullptr;
  TxnShape* shape = nullptr;
};

}  // namespace steno::sql
