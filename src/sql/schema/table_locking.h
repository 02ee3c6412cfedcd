// How schema changes and writers wait for each other.
//
// A transaction that has written to a table, or locked rows of it, can commit only under the
// descriptor that it used. So whoever changes the descriptor locks the table in EXCLUSIVE mode,
// which waits for those transactions and makes new ones wait. Readers go on in their snapshots.
//
// A writer at READ COMMITTED needs only the descriptors of the partitions to stay, so ATTACH
// PARTITION does not wait for it. In return, any other change of a partitioned table gives all
// tables below it a new version.
//
// The lock only spares both sides a 40001. Commits validate guards and reads whether it was held
// or not.
#pragma once

#include "sql/schema/schema_change.h"

namespace steno::sql {

class TableLocker {
 public:
  virtual ~TableLocker() = default;
  // Locks the table for the session's transaction, which then reads the present.
  virtual Task<SqlStatus> LockNow(DescriptorId table) = 0;
  // Like LockNow, but fails with 55P03 instead of waiting.
  virtual Task<SqlStatus> LockIfFree(const TableDescriptor* table) = 0;
  // Like LockNow, but lets those writers go on that follow new partitions.
  virtual Task<SqlStatus> LockPartitionList(DescriptorId table) = 0;
  // For changes that PostgreSQL makes without blocking writers: while a long transaction is in the
  // way, it leaves the queue again and again to let others pass. `txn` may be a step's.
  virtual Task<SqlStatus> LockYielding(kv::Txn* txn, DescriptorId table) = 0;
  // Whether the range that holds the table's lock does not answer. It takes a timeout to find out.
  virtual Task<bool> IsUnavailable(DescriptorId table) = 0;
  // The transaction of a step (own_transaction.h) has ended.
  virtual void EndStep() = 0;
};

// Called when the statement has locked the relation's descriptor, before it reads any rows.
Task<SqlStatus> LockRowsOf(Relation relation, SchemaContext* context);
// Called when a descriptor is replaced. Notes the tables below which rows get other rules.
void NoteChangedTable(const Relation& before, const Relation& now, SchemaContext* context);
// Called at the end of a statement or step.
Task<SqlStatus> LockChangedTables(SchemaContext* context);

}  // namespace steno::sql
