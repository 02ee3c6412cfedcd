// CREATE, ALTER and DROP SUBSCRIPTION, and the functions on subscriptions. They only change records
// (catalog/replication_records.h) and the slot at the source; sql/subscriber does the work.
#pragma once

#include <string>
#include <vector>

#include "sql/catalog/replication/replication_records.h"
#include "sql/expr/host_calls.h"
#include "sql/replication/environment.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// Returns the tag. `statement` and `context` outlive the task.
Task<SqlResult<std::string>> RunSubscription(const ast::SubscriptionStatement* statement,
                                             SchemaContext* context, ReplicationEnv env);

// steno.advance_subscription(): records in `txn`, which also writes the rows, that a table was
// copied or that the stream was applied up to a position. It is a compare-and-swap, so each change
// is applied exactly once even if two workers run: 55000 for the one that is outdated.
Task<SqlStatus> AdvanceSubscription(kv::Txn* txn, ReplicationCall call);

// Disables the subscription in a transaction of its own, which stops its worker.
Task<SqlStatus> DisableSubscription(kv::Db* db, DescriptorId oid);

// The rows of steno.subscription_status().
std::vector<Row> SubscriptionStatusRows(const ReplicationRecords& records, DescriptorId database);

}  // namespace steno::sql
