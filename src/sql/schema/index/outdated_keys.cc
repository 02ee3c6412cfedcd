#include "sql/schema/index/outdated_keys.h"

#include <functional>
#include <memory>
#include <utility>

#include "base/scoped_value.h"
#include "sql/catalog/rows/key_versions.h"
#include "sql/schema/alter_table.h"
#include "sql/types/text/collation.h"

namespace steno::sql {

TableDescriptor WithKeyVersions(TableDescriptor table, const SchemaContext& context) {
  const auto stored = context.relations.find(table.id);
  NoteKeyVersions(stored == context.relations.end() ? nullptr : AsTable(stored->second).get(),
                  &table);
  return table;
}

bool HasOutdatedKeys(const TableDescriptor& table) {
  return !CheckCurrentKeys(table, /*writes=*/true).has_value();
}

Task<SqlStatus> RebuildOutdatedKeys(DescriptorId id, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto stored,
                      co_await Catalog::ReadDescriptor(context->txn, id, /*lock=*/true));
  if (!stored.has_value()) co_return SqlStatus();
  // Nodes with the other version may still be writing.
  const ScopedValue locking(&context->table_locks.when, TableLocking::kFirst);
  CO_ASSIGN_OR_RETURN(const TableDescriptor before, co_await LockTable(id, context));
  if (!HasOutdatedKeys(before)) co_return SqlStatus();
  CO_RETURN_IF_ERROR(CheckNotInUse(before, "REINDEX", *context));
  TableDescriptor table = before;
  // The rewrite computes every entry again, which also repairs these.
  for (IndexDescriptor& index : table.indexes) {
    if (!index.stale) continue;
    index.state = ElementState::kPublic;
    index.filled = index.stale = false;
  }
  std::function<SqlStatus(Row*)> same = [](Row*) { return SqlStatus(); };
  CO_RETURN_IF_ERROR(co_await RewriteTable(&before, &table, std::move(same), context));
  for (const ConstraintDescriptor& constraint : table.constraints) {
    const bool excludes = constraint.kind == ConstraintDescriptor::Kind::kExclusion;
    if (!excludes && !constraint.is_deferrable_key()) continue;
    CO_RETURN_IF_ERROR(co_await CheckExclusion(&constraint, &table, context));
  }
  PutTable(std::move(table), context);
  co_return SqlStatus();
}

Task<SqlStatus> RefreshRulesVersion(DescriptorId collation, SchemaContext* context) {
  CO_ASSIGN_OR_RETURN(const auto stored,
                      co_await Catalog::ReadDescriptor(context->txn, collation, /*lock=*/true));
  if (!stored.has_value()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const Relation relation, co_await LockRelation(collation, context));
  CollationDescriptor changed = *AsCollation(relation);
  const std::string version = CollationVersion(changed.rules);
  if (std::exchange(changed.rules_version, version) == version) co_return SqlStatus();
  PutChanged(std::make_shared<const CollationDescriptor>(std::move(changed)), context);
  co_return SqlStatus();
}

}  // namespace steno::sql
