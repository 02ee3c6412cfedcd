#include "sql/session/state/session_exec_host.h"

#include <utility>

#include "runtime/background_budget.h"
#include "sql/catalog/temporary.h"
#include "sql/services/statement_stats.h"
#include "sql/services/statistics.h"

namespace steno::sql {

bool SessionExecHost::IsPrivate(DescriptorId table, uint32_t index) const {
  // Neither a rollback nor a snapshot can hide a bulk write.
  return txn_.savepoints().empty() && txn_.snapshots().open == 0 &&
         txn_.changes().private_indexes.contains({table, index});
}

bool SessionExecHost::IsDeferred(const ConstraintDescriptor& constraint) const {
  return txn_.deferred().IsDeferred(constraint);
}

SqlStatus SessionExecHost::Defer(ReferenceCheck&& check) {
  return txn_.deferred().Add(std::move(check));
}

Task<void> SessionExecHost::Pace() {
  // Others may be waiting for its locks. It is not charged either, or backups would pay for it.
  if (txn_.has_kv() && txn_.kv()->costs().may_block_others) co_return;
  co_await services_.background->Pace();
}

void SessionExecHost::NoteWritten(const TablePtr& table, const WrittenRowCounts& rows) {
  if (IsTemporary(table->id)) return;
  using Change = Statistics::Change;
  if (rows.inserted > 0) services_.statistics->NoteChanges(table, Change::kInsert, rows.inserted);
  if (rows.updated > 0) services_.statistics->NoteChanges(table, Change::kUpdate, rows.updated);
  if (rows.deleted > 0) services_.statistics->NoteChanges(table, Change::kDelete, rows.deleted);
}

void SessionExecHost::NoteQuickWrite() {
  if (services_.statement_stats != nullptr) services_.statement_stats->NoteQuickWrite();
}

}  // namespace steno::sql
