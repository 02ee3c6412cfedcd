#include "sql/schema/table_locking.h"

#include <algorithm>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/temporary.h"
#include "sql/schema/access/privileges.h"

namespace steno::sql {
namespace {

// A table with a private index is new, or was locked when it got the index.
bool MayHaveWriters(const Relation& relation, const SchemaContext& context) {
  const DescriptorId id = IdOf(relation);
  if (context.table_locks.locker == nullptr || AsTable(relation) == nullptr || IsTemporary(id))
    return false;
  const auto first = context.changes->private_indexes.lower_bound({id, 0});
  return first == context.changes->private_indexes.end() || first->first != id;
}

// With a default partition or foreign keys, the statement has to wait for the writers anyway.
bool LocksOnlyPartitionList(const TableDescriptor& table, const SchemaContext& context) {
  return context.table_locks.when == TableLocking::kAttach && table.is_partitioned() &&
         table.referencing_tables.empty() &&
         std::ranges::none_of(table.partitioning.partitions, &Partition::is_default) &&
         std::ranges::count(table.constraints, ConstraintDescriptor::Kind::kForeignKey,
                            &ConstraintDescriptor::kind) == 0;
}

std::string EncodeWithoutPartitions(TableDescriptor table) {
  table.version = 0;
  table.partitioning.partitions.clear();
  return EncodeDescriptor(std::move(table));
}

// Fails the commits of those who have written to the table, or below it, without its lock.
Task<SqlStatus> RenewVersionsFrom(DescriptorId id, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(auto stored, co_await Catalog::ReadDescriptor(txn, id, /*lock=*/true));
  if (!stored.has_value()) co_return SqlStatus();
  auto& table = std::get<TableDescriptor>(*stored);
  for (const Partition& partition : table.partitioning.partitions) {
    CO_RETURN_IF_ERROR(co_await RenewVersionsFrom(partition.id, txn));
  }
  kv::Key key = kv::keys::Descriptor(id);
  if (txn->HasBufferedWriteIn(kv::Span::Point(key))) co_return SqlStatus();
  ++table.version;
  txn->Put(std::move(key), EncodeDescriptor(*stored));
  co_return SqlStatus();
}

}  // namespace

void NoteChangedTable(const Relation& before, const Relation& now, SchemaContext* context) {
  const TablePtr old = AsTable(before);
  const TablePtr table = AsTable(now);
  if (old == nullptr || table == nullptr || old->partitioning.partitions.empty()) return;
  const std::vector<Partition>& partitions = old->partitioning.partitions;
  if (EncodeWithoutPartitions(*old) != EncodeWithoutPartitions(*table)) {
    context->table_locks.reshaped.insert(table->id);
  } else if (partitions.back().is_default &&
             table->partitioning.partitions.size() > partitions.size()) {
    context->table_locks.reshaped.insert(partitions.back().id);
  }
}

Task<SqlStatus> LockRowsOf(Relation relation, SchemaContext* context) {
  const DescriptorId id = IdOf(relation);
  if (context->table_locks.when != TableLocking::kOnline) {
    context->txn->ValidateReadsIn(kv::keys::TableSpan(KeyIdOf(relation)));
  }
  if (!MayHaveWriters(relation, *context)) co_return SqlStatus();
  DdlTableLocks& locks = context->table_locks;
  const bool only_list = LocksOnlyPartitionList(*AsTable(relation), *context);
  if (!only_list) locks.pending.insert(id);
  if (locks.when != TableLocking::kFirst && locks.when != TableLocking::kAttach)
    co_return SqlStatus();
  // A statement that is about to be refused must not hold up the table's writers.
  constexpr Privileges kEnough[] = {kToMaintain, privilege::kTruncate, privilege::kReferences};
  for (const Privileges enough : kEnough) {
    const SqlStatus allowed = co_await CheckMayChange(relation, enough, context);
    if (allowed.has_value() && only_list) co_return co_await locks.locker->LockPartitionList(id);
    if (allowed.has_value()) co_return co_await locks.locker->LockNow(id);
    if (allowed.error().sqlstate != sqlstate::kInsufficientPrivilege) co_return allowed;
  }
  co_return SqlStatus();
}

Task<SqlStatus> LockChangedTables(SchemaContext* context) {
  for (const DescriptorId id : std::exchange(context->table_locks.pending, {})) {
    if (!context->txn->HasBufferedWriteIn(kv::Span::Point(kv::keys::Descriptor(id)))) continue;
    CO_ASSIGN_OR_RETURN(const auto descriptor,
                        co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/false));
    // A table must be dropped even if its range is lost. It has no writers to wait for then.
    if (!descriptor.has_value()) {
      if (co_await context->table_locks.locker->IsUnavailable(id)) continue;
    }
    CO_RETURN_IF_ERROR(co_await context->table_locks.locker->LockYielding(context->txn, id));
  }
  for (const DescriptorId id : std::exchange(context->table_locks.reshaped, {})) {
    CO_RETURN_IF_ERROR(co_await RenewVersionsFrom(id, context->txn));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
