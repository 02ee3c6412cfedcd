// ExecHost: what operators ask of the session's transaction, beyond reading and writing keys.
#pragma once

#include <cstdint>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/catalog_view.h"

namespace steno::sql {

struct ReferenceCheck;

struct WrittenRowCounts {
  int64_t inserted = 0;
  int64_t updated = 0;
  int64_t deleted = 0;
};

class ExecHost {
 public:
  virtual ~ExecHost() = default;

  virtual kv::Isolation isolation() const = 0;
  // See statement_snapshot.h. 0: reads see all own writes.
  virtual kv::SavepointToken statement_snapshot() const = 0;
  // Returns the transaction for tables with AS OF SYSTEM TIME.
  virtual kv::Txn* TxnAt(kv::Timestamp at) = 0;
  // Whether an index is so new that only this transaction can reach its keys, so that rows may be
  // written in bulk (kv/api/txn.h, BulkWrite).
  virtual bool IsPrivate(DescriptorId table, uint32_t index) const = 0;
  // Waits until unique_rowid() can be called so many times: a function cannot wait itself.
  virtual Task<SqlStatus> ReserveRowIds(int64_t calls) = 0;
  // Whether the checks of a constraint wait for the commit. Defer keeps one until then.
  virtual bool IsDeferred(const ConstraintDescriptor& constraint) const = 0;
  virtual SqlStatus Defer(ReferenceCheck&& check) = 0;
  // Charges the statement's work to the node's background budget, and may wait for it.
  // REQUIRES: ExecContext::low_priority.
  virtual Task<void> Pace() = 0;
  // For the table's statistics.
  virtual void NoteWritten(const TablePtr& table, const WrittenRowCounts& rows) = 0;
  // For the node's metrics; see write/quick_write.h.
  virtual void NoteQuickWrite() = 0;
};

}  // namespace steno::sql
