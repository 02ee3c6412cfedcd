// LOCK TABLE.
#include <set>
#include <utility>

#include "sql/catalog/access.h"
#include "sql/catalog/catalog_view.h"
#include "sql/session/session_impl.h"
#include "sql/session/session_tables.h"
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
  const Roles* const roles = view->FindRoles();
  if (roles == nullptr) return NeedsLoading();
  constexpr Privileges kChanges = privilege::kUpdate | privilege::kDelete | privilege::kTruncate;
  const Privileges enough = mode == LockStrength::kTableAccessShare ? privilege::kSelect
                            : mode == LockStrength::kTableRowExclusive
                                ? kChanges | privilege::kInsert
                                : kChanges;
  const Privileges held =
      HeldOnRelation(*roles, user, relation, view->AccessOf(IdOf(relation))).granted;
  if ((held & enough) != 0 || roles->IsSuperuser(user)) return {};
  return errors::InsufficientPrivilege("permission denied for " + std::string(KindOf(relation)) +
                                       " " + NameOf(relation));
}

// Adds the relation to `tables`, or for a view the tables below it.
SqlStatus AddTablesToLock(const Relation& relation, LockStrength mode, DescriptorId user,
                          CatalogView* catalog,
                          std::set<std::pair<DescriptorId, DescriptorId>>* seen,
                          std::vector<TablePtr>* tables) {
  if (!seen->emplace(IdOf(relation), user).second) return {};
  RETURN_IF_ERROR(CheckMayLock(relation, mode, user, catalog));
  if (TablePtr table = AsTable(relation)) tables->push_back(std::move(table));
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

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunLock(const StatementCall* run) {
  const auto& lock = ast::As<ast::LockTableStatement>(*run->statement->statement());
  if (!txn_.is_explicit() && run->alone) {
    co_return errors::Make("25P01", "LOCK TABLE can only be used in transaction blocks");
  }
  const LockStrength mode = ModeOf(lock.mode);
  std::vector<TablePtr> tables;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    tables.clear();
    std::set<std::pair<DescriptorId, DescriptorId>> seen;
    for (const ast::QualifiedName& name : lock.tables) {
      ASSIGN_OR_RETURN(const Relation relation,
                       view->FindRelation(name.catalog, name.schema, name.name));
      RETURN_IF_ERROR(AddTablesToLock(relation, mode, settings_.user().id, view, &seen, &tables));
    }
    return {};
  };
  SqlStatus found = co_await BindLoop(std::move(bind), [] { return true; });
  CO_RETURN_IF_ERROR(found);
  const kv::WaitPolicy wait = lock.nowait ? kv::WaitPolicy::kError : kv::WaitPolicy::kBlock;
  for (const TablePtr& table : tables) {
    if (table->is_virtual || IsTemporary(table->id)) continue;
    SqlStatus locked = co_await tables_->Lock(table.get(), mode, wait);
    CO_RETURN_IF_ERROR(locked);
  }
  run->out->OnComplete("LOCK TABLE");
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
