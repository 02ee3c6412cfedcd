// The ExecHost of a session's statements. Thread-compatible.
#pragma once

#include <cstdint>

#include "sql/exec/exec_host.h"
#include "sql/services/row_ids.h"
#include "sql/session/state/transaction.h"

namespace steno::sql {

class SessionExecHost final : public ExecHost {
 public:
  // All outlive it.
  SessionExecHost(const SessionServices* services, Transaction* txn, SessionRowIds* row_ids)
      : services_(*services), txn_(*txn), row_ids_(*row_ids) {}

  kv::Isolation isolation() const override { return txn_.isolation(); }
  kv::SavepointToken statement_snapshot() const override { return txn_.snapshots().current; }
  kv::Txn* TxnAt(kv::Timestamp at) override { return txn_.KvAt(at); }
  bool IsPrivate(DescriptorId table, uint32_t index) const override;
  Task<SqlStatus> ReserveRowIds(int64_t calls) override { return row_ids_.Reserve(calls); }
  bool IsDeferred(const ConstraintDescriptor& constraint) const override;
  SqlStatus Defer(ReferenceCheck&& check) override;
  Task<void> Pace() override;
  void NoteWritten(const TablePtr& table, const WrittenRowCounts& rows) override;
  void NoteQuickWrite() override;

 private:
  const SessionServices& services_;
  Transaction& txn_;
  SessionRowIds& row_ids_;
};

}  // namespace steno::sql
