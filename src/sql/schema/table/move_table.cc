#include "sql/schema/table/move_table.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "kv/api/txn_retries.h"
#include "sql/catalog/dependencies.h"
#include "sql/catalog/rows/table_stats.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/database/streaming.h"
#include "sql/schema/table/sequence.h"
#include "sql/schema/tablespace/resolve.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<kv::KvResult<bool>> CopyStatistics(const TableDescriptor* before, const TableDescriptor* after,
                                        kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult stored,
                      co_await txn->Get(TableStatsKey(before->key_id()), {}));
  std::optional<TableStats> stats = DecodeTableStats(stored.value.value_or(""));
  if (!stats.has_value()) co_return false;
  for (TableStats::Index& index : stats->indexes) {
    const auto old = std::ranges::find(before->indexes, index.id, &IndexDescriptor::id);
    if (old == before->indexes.end()) continue;
    const auto moved = std::ranges::find(after->indexes, old->oid, &IndexDescriptor::oid);
    if (moved != after->indexes.end()) index.id = moved->id;
  }
  CO_ASSIGN_OR_RETURN(const kv::GetResult values,
                      co_await txn->Get(ValueStatsKey(before->key_id()), {}));
  txn->Put(TableStatsKey(after->key_id()), EncodeTableStats(*stats));
  if (values.value.has_value()) txn->Put(ValueStatsKey(after->key_id()), *values.value);
  co_return true;
}

// Statistics are written beside all transactions, so this one must not hold their keys. A table
// that is back before the old ones are cleared loses them until it is analyzed again.
Task<SqlStatus> MoveStatistics(const TableDescriptor* before, const TableDescriptor* after,
                               SchemaContext* context) {
  context->changes->dropped.push_back(TableStatsSpan(before->key_id()));
  context->changes->created.push_back(TableStatsSpan(after->key_id()));
  std::function<Task<kv::KvResult<bool>>(kv::Txn*)> copy =
      std::bind_front(CopyStatistics, before, after);
  Task<kv::KvResult<bool>> copying = kv::RunInTxn<bool>(
      context->db, {.label = "statistics"}, {.repeats_ambiguous = true}, std::move(copy));
  const kv::KvResult<bool> copied = co_await std::move(copying);
  co_return copied.has_value() ? SqlStatus() : FromKvError(copied.error());
}

Task<SqlStatus> MoveOwnedSequences(const TableDescriptor* table, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto entries, co_await DependentsOf(context->txn, table->id));
  for (const DependencyEntry& entry : entries) {
    if (entry.kind != DependencyKind::kOwnedSequence &&
        entry.kind != DependencyKind::kIdentitySequence)
      continue;
    CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(entry.dependent, context));
    SequenceDescriptor sequence = *AsSequence(relation);
    CO_RETURN_IF_ERROR(co_await MoveSequence(table->tablespace, &sequence, context));
    PutSequence(std::move(sequence), context);
  }
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> SetTablespaceOfTable(std::string name, TableDescriptor* table,
                                     SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const kv::TablespaceId to,
                      co_await ResolveTablespace(std::move(name), context));
  if (to == table->tablespace) co_return SqlStatus();
  if (IsTemporary(table->id)) {
    context->notice("NOTICE",
                    errors::Make("00000", "TABLESPACE has no effect on a temporary table"));
    co_return SqlStatus();
  }
  table->tablespace = to;
  co_return SqlStatus();
}

Task<SqlStatus> FinishMove(const TableDescriptor* before, TableDescriptor* table,
                           SchemaContext* context) {
  CO_RETURN_IF_ERROR(co_await MoveStatistics(before, table, context));
  CO_RETURN_IF_ERROR(co_await RemarkMovedTable(table, context));
  // Last, because nextval() waits from here on.
  co_return co_await MoveOwnedSequences(table, context);
}

}  // namespace steno::sql
