// LOCK TABLE.
#include <set>
#include <utility>

#include "sql/catalog/access/access.h"
#include "sql/catalog/catalog_view.h"
#include "sql/session/utility/handlers.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using kv::LockStrength;

LockStrength ModeOf(std::string_view words) {
  constexpr std::pair<std::string_view, LockStrength> kModes[] = {
      {"access share", LockStrength::kTableAccessShare},
      {"row share", LockStrength::kTableRowShare},
      {"row exclusive", LockStrength::kTableRowExclusive},
      {"share update exclusive", LockStrength::kTableShareUpdateExclusive},
      {"share", LockStrength::kTableShare},
      {"share row exclusive", LockStrength::kTableShareRowExclusive},
      {"exclusive", LockStrength::kTableExclusive},
  };
  for (const auto& [name, mode] : kModes) {
    if (name == words) return mode;
  }
  return LockStrength::kTableAccessExclusive;
}

// 42501. One of several privileges is enough.
SqlStatus CheckMayLock(const Relation& relation, LockStrength mode, DescriptorId user,
                       CatalogView* view) {
  if (user == kRootRoleId) return {};
  const Roles* const roles = view->FindRoles(user);
  if (roles == nullptr) return NeedsLoading();
  constexpr Privileges kChanges = privilege::kUpdate | privilege::kDelete | privilege::kTruncate;
  const Privileges enough = mode == LockStrength::kTableAccessShare ? privilege::kSelect
                            : mode == LockStrength::kTableRowExclusive
                                ? kChanges | privilege::kInsert
                                : kChanges;
  const Privileges held =
      HeldOnRelation(*roles, user, relation, view->AccessOf(IdOf(relation))).granted;
  if ((held & enough) != 0 || roles->Inherits(user, kMaintainRole)) return {};
  return errors::InsufficientPrivilege("permission denied for " + std::string(KindOf(relation)) +
                                       " " + NameOf(relation));
}

// The privilege on a partitioned table covers its partitions.
SqlStatus AddWithPartitions(const TablePtr& table, CatalogView* catalog,
                            std::vector<TablePtr>* tables) {
  tables->push_back(table);
  SqlStatus status;
  // It goes on after a failure, so that the view loads all missing partitions in one round.
  for (const Partition& partition : table->partitioning.partitions) {
    const SqlResult<TablePtr> below = catalog->FindTable(partition.id);
    SqlStatus added =
        below.has_value() ? AddWithPartitions(*below, catalog, tables) : SqlStatus(below.error());
    if (status.has_value()) status = std::move(added);
  }
  return status;
}

// Adds the relation to `tables`, or for a view the tables below it.
SqlStatus AddTablesToLock(const Relation& relation, LockStrength mode, DescriptorId user,
                          CatalogView* catalog,
                          std::set<std::pair<DescriptorId, DescriptorId>>* seen,
                          std::vector<TablePtr>* tables) {
  if (!seen->emplace(IdOf(relation), user).second) return {};
  RETURN_IF_ERROR(CheckMayLock(relation, mode, user, catalog));
  if (const TablePtr table = AsTable(relation))
    RETURN_IF_ERROR(AddWithPartitions(table, catalog, tables));
  const ViewPtr view = AsView(relation);
  if (view == nullptr || view->id < kFirstUserId) return {};
  const DescriptorId reader =
      catalog->AccessOf(view->id).as_invoker ? catalog->scope().user : view->owner;
  for (const StoredQuery::Use& use : view->query.uses) {
    ASSIGN_OR_RETURN(const Relation below, catalog->FindRelation(use.relation));
    const TablePtr table = AsTable(below);
    if (AsView(below) == nullptr && (table == nullptr || table->is_materialized_view())) continue;
    RETURN_IF_ERROR(AddTablesToLock(below, mode, reader, catalog, seen, tables));
  }
  return {};
}

}  // namespace

Task<SqlStatus> RunLockTable(const ast::LockTableStatement* lock, const StatementCall* call,
                             SessionCatalog* catalog, SessionTables* tables) {
  const LockStrength mode = ModeOf(lock->mode);
  std::vector<TablePtr> found_tables;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    found_tables.clear();
    std::set<std::pair<DescriptorId, DescriptorId>> seen;
    for (const auto& [name, only] : lock->tables) {
      ASSIGN_OR_RETURN(const Relation relation,
                       view->FindRelation(name.catalog, name.schema, name.name));
      if (only && AsTable(relation) != nullptr) {
        RETURN_IF_ERROR(CheckMayLock(relation, mode, view->scope().user, view));
        found_tables.push_back(AsTable(relation));
        continue;
      }
      RETURN_IF_ERROR(
          AddTablesToLock(relation, mode, view->scope().user, view, &seen, &found_tables));
    }
    return {};
  };
  const kv::WaitPolicy wait = lock->nowait ? kv::WaitPolicy::kError : kv::WaitPolicy::kBlock;
  const std::function<bool()> is_told = [] { return true; };
  // The previous holder may have given a name to another table, or a table new storage.
  std::set<std::pair<DescriptorId, uint32_t>> locked;
  for (bool has_locked = true; std::exchange(has_locked, false);) {
    CO_RETURN_IF_ERROR(co_await catalog->Bind(bind, is_told));
    for (const TablePtr& table : found_tables) {
      if (table->is_virtual || IsTemporary(table->id)) continue;
      if (!locked.emplace(table->id, table->primary().id).second) continue;
      CO_RETURN_IF_ERROR(co_await tables->Lock(table.get(), mode, wait));
      has_locked = true;
    }
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
