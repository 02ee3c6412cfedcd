#include "sql/schema/table_locking.h"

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

}  // namespace

Task<SqlStatus> LockRowsOf(Relation relation, SchemaContext* context) {
  const DescriptorId id = IdOf(relation);
  if (context->table_locks.when != TableLocking::kOnline) {
    context->txn->ValidateReadsIn(kv::keys::TableSpan(id));
  }
  if (!MayHaveWriters(relation, *context)) co_return SqlStatus();
  context->table_locks.pending.insert(id);
  if (context->table_locks.when != TableLocking::kFirst) co_return SqlStatus();
  // A statement that is about to be refused must not hold up the table's writers.
  constexpr Privileges kEnough[] = {kToMaintain, privilege::kTruncate, privilege::kReferences};
  for (const Privileges enough : kEnough) {
    const SqlStatus allowed = co_await CheckMayChange(relation, enough, context);
    if (allowed.has_value()) co_return co_await context->table_locks.locker->LockNow(id);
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
  co_return SqlStatus();
}

}  // namespace steno::sql
