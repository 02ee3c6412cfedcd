// Load records let any node free the rows of a bulk load that never commits.
//
//   loader:    RecordLoad ─► bulk writes ─► ClaimLoad, in the transaction that publishes them
//   any node:  DecideLoad ─► if abandoned: clear the spans ─► ForgetLoad
//
// A load has two keys. Its record lists the spans, and when the loader was last alive. Its outcome
// is absent, "committed" or "abandoned". They are separate so that renewing the record does not
// move the timestamp of the loader's transaction.
//
// Why no reachable row is cleared:
// 1. Only the transaction that claims a load makes its spans reachable. Their ids are never
//    allocated again.
// 2. ClaimLoad and DecideLoad each lock, read and write the outcome in one transaction, so only one
//    of them finds it absent. Spans are cleared only after "abandoned" has committed.
// 3. "Abandoned" is never deleted, so a loader cannot commit however late it comes back.
// 4. "Committed" is deleted only together with the record, and without a record nothing is decided.
//    The record cannot return: a renewal does not create it, and a delayed first write has read it
//    and so fails validation.
// Clocks only choose when to decide. If they are wrong, a live load fails with a retryable error.
//
// All restores of a cluster are one load, because each attempt writes under the same table ids. It
// lists only ids that the attempts have allocated, and its outcome is never deleted. It is
// abandoned only once the cluster has objects of its own, which rule out a restore anyway.
#pragma once

#include <string>
#include <vector>

#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::sql {

// Other loads are named by the prefix of their index.
inline constexpr char kRestoreLoad[] = "restore";

kv::Span LoadRecords();

// Whether users have created any object but roles. An empty template1 does not count, because a
// login creates it.
Task<kv::KvResult<bool>> HasUserObjects(kv::Txn* txn);

// Adds `span` to the load's record, which it creates if needed.
Task<kv::KvResult<bool>> RecordLoad(kv::Db* db, std::string load, kv::Span span);
// Extends the record of kRestoreLoad, if there is one: the table ids that it lists for pg_default
// may have rows in `tablespace` too.
Task<kv::KvResult<bool>> RecordRestoreIn(kv::Db* db, kv::TablespaceId tablespace);
Task<kv::KvResult<bool>> RenewLoad(kv::Db* db, std::string load);
// Makes the load commit with `txn`. Fails with kRetry if it was abandoned.
Task<kv::KvResult<bool>> ClaimLoad(kv::Txn* txn, std::string load);
Task<kv::KvResult<bool>> IsLoadAbandoned(kv::Txn* txn, std::string load);

// Returns the loads that were last renewed before `before`; some of them, if there are many.
Task<kv::KvResult<std::vector<std::string>>> FindIdleLoads(kv::Db* db, kv::Timestamp before);
// Abandons the load unless it has committed, and returns the spans to clear.
Task<kv::KvResult<std::vector<kv::Span>>> DecideLoad(kv::Db* db, std::string load);
// REQUIRES: those spans are cleared.
Task<kv::KvResult<bool>> ForgetLoad(kv::Db* db, std::string load);

}  // namespace steno::sql
