// The life of a database's operation logs. It begins with the first slot and ends after the last.
//
// Every few seconds one node
// - marks the tables that a slot can stream, where DDL or the slot's creation has not, and removes
//   the marks that no slot needs;
// - copies the catalog's replaced values beside the log (log_reader.h);
// - makes slots retain row versions if a table has had no mark since the last round, as happens
//   before cluster format 9;
// - deletes what all slots have passed.
#pragma once

#include "sql/catalog/replication/capture.h"
#include "sql/replication/environment.h"

namespace steno::sql {

// For the transaction that stores a new slot: from its commit on, the log is kept for that slot.
Task<SqlStatus> OpenLog(kv::Txn* txn, DescriptorId database, Capture capture);

enum class MarkOutcome : uint8_t {
  kAll,
  kAllThatMayBeLogged,  // before cluster format 9: see NeedsLogInTablespace
  kSomeAreBusy,
};
// Marks the tables that the slots can stream. It briefly waits for each table's writers, with table
// locks in the name of `process`, which must be no session's.
Task<SqlResult<MarkOutcome>> MarkTables(ReplicationEnv env, DescriptorId database, int32_t process);

// One round for all databases whose turn it is.
Task<SqlStatus> MaintainLogs(ReplicationEnv env);
Task<void> MaintainLogsForever(ReplicationEnv env);

}  // namespace steno::sql
