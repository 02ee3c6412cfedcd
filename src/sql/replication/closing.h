// Closing the past. A commit's timestamp starts at its transaction's read timestamp, so it can be
// below the present. Before a stream skips to a position, or begins to carry a table, the past is
// therefore closed: every later commit gets a higher timestamp, also that of a transaction which is
// open now or comes from a node whose clock is behind. Otherwise the stream would miss it.
//
// Each function closes all time up to its call.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "sql/replication/environment.h"

namespace steno::sql {

Task<SqlStatus> ClosePast(kv::Db* db, std::vector<kv::Span> spans);
// Closes the catalog, and the tables and the operation log of `database`. A table that none of its
// slots can stream may be unavailable.
Task<SqlStatus> ClosePastOfDatabase(ReplicationEnv env, DescriptorId database);
// Closes what the slots of all databases read, and nothing if there is no slot. For a position that
// is given to a client, which may start a stream there after further commits. Outside of
// `own_database`, it skips tables that are confined to regions while these are unavailable.
Task<SqlStatus> ClosePastOfSlots(ReplicationEnv env, DescriptorId own_database);
// Returns a position from which a stream misses no later commit: the present or, while a table that
// has to be closed is unavailable, one that all slots have passed.
Task<SqlResult<uint64_t>> SafeStartPosition(ReplicationEnv env, DescriptorId database);

// Returns the databases whose publications are among the catalog keys.
std::set<DescriptorId> DatabasesWithPublicationsIn(const std::set<kv::Key>& keys);
// Closes those of them that have slots, after a change of their publications has committed.
Task<SqlStatus> CloseAfterPublishing(ReplicationEnv env, std::set<DescriptorId> databases);

}  // namespace steno::sql
