// The initial copy of a subscription's tables.
//
// A temporary slot on the publisher exports a snapshot at a known position, and several connections
// copy tables at that snapshot. Each table is one local transaction, which also records the
// position; the stream later skips that table's changes from before it. After a failure only the
// unfinished tables are copied again, at a new snapshot.
#pragma once

#include <vector>

#include "sql/subscriber/job.h"

namespace steno::sql {

// Returns the job's tables, all copied.
Task<SqlResult<std::vector<Subscription::Table>>> CopyPendingTables(SubscriptionJob* job);

}  // namespace steno::sql
