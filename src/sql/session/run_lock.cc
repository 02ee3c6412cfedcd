// LOCK TABLE, and how other statements keep to it (table_locks.h).
#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "kv/api/cluster_formats.h"
#include "kv/api/keys.h"
#include "sql/catalog/access.h"
#include "sql/catalog/catalog_view.h"
#include "sql/services/table_locks.h"
#include "sql/session/session_impl.h"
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

// Whether statements on rows may be in its way.
bool KeepsRowsOff(LockStrength mode) {
  return mode >= LockStrength::kTableShare;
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

SqlError NotAvailable(const std::string& relation) {
  return errors::Make(sqlstate::kLockNotAvailable,
                      "could not obtain lock on relation \"" + relation + "\"");
}

// Whether all nodes know the locks of tables. One that has just started asks for the setting.
Task<SqlResult<bool>> HaveTableLocks(const SessionServices* services) {
  constexpr kv::ClusterFormat kSince = kv::ClusterFormat::kTableLocks;
  const kv::ClusterSettings* const cluster = services->cluster_settings;
  if (cluster == nullptr) co_return true;
  if (cluster->known()) co_return kv::HasFormat(*cluster, kSince);
  const std::unique_ptr<kv::Txn> txn =
      services->db->Begin({.label = "settings", .read_only = true});
  kv::Key key = kv::keys::Setting(kv::kFormat.name);
  const auto got = co_await txn->Get(std::move(key), {});
  co_await txn->Rollback();
  if (!got.has_value()) co_return FromKvError(got.error());
  int64_t format = kv::kFormat.default_value;
  const bool read = !got->value.has_value() || absl::SimpleAtoi(*got->value, &format);
  co_return (read && kv::HasFormat(format, kSince));
}

Task<kv::KvResult<bool>> Claim(TableLocks* locks, TableClaim claim) {
  co_await locks->Claim(claim);
  co_return true;
}

}  // namespace

// Other nodes may take their time. A claim that nobody waits for any more ends with the
// transaction, like all others.
Task<SqlStatus> SessionImpl::ClaimTable(DescriptorId table, LockStrength mode) {
  Deadline deadline(interrupt_, services_->executor, Interrupt::Reason::kLockTimeout);
  const int64_t timeout_ms = settings_.timeouts().lock_ms;
  if (timeout_ms > 0) deadline.Start(timeout_ms);
  // Its end is the claim's.
  table_uses_->Note(txn_.BeginKvIfNeeded()->shared(), table, LockStrength::kNone);
  bool abandoned = false;
  const auto claimed = co_await RaceInterrupt<bool>(
      interrupt_.get(), services_->scope, services_->executor, nullptr,
      Claim(services_->table_locks, {options_.process_id, table, mode}), &abandoned);
  if (!claimed.has_value()) co_return interrupt_->Check();
  if (timeout_ms > 0) deadline.Stop();
  co_return SqlStatus();
}

Task<SqlStatus> SessionImpl::WaitForTable(DescriptorId table, LockStrength mode) {
  if (!services_->table_locks->any() || IsTemporary(table) || txn_.reads_past())
    co_return SqlStatus();
  const std::vector<TableClaim> claims =
      services_->table_locks->ClaimsOfOthers(options_.process_id);
  const bool claimed = std::ranges::any_of(claims, [&](const TableClaim& claim) {
    return claim.table == table && kv::LocksConflict(claim.mode, mode);
  });
  if (!claimed) co_return SqlStatus();
  kv::Key key = TableLockKey(table);
  auto got = co_await txn_.BeginKvIfNeeded()->Get(std::move(key), {.lock = mode});
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return co_await SeeWhatIsNew({});
}

Task<SqlStatus> SessionImpl::UseTable(DescriptorId table, LockStrength mode) {
  if (!IsTemporary(table)) table_uses_->Note(txn_.BeginKvIfNeeded()->shared(), table, mode);
  return WaitForTable(table, mode);
}

Task<SqlStatus> SessionImpl::UseTables(PlanPtr plan) {
  const bool lasts = txn_.is_explicit() || !plan->read_only;
  if (lasts && !plan->dependencies.empty()) {
    table_uses_->Note(txn_.BeginKvIfNeeded()->shared(), plan);
  }
  if (!services_->table_locks->any()) co_return SqlStatus();
  std::set<DescriptorId> claimed;
  for (const TableClaim& claim : services_->table_locks->ClaimsOfOthers(options_.process_id)) {
    claimed.insert(claim.table);
  }
  for (const DescriptorId table : claimed) {
    const LockStrength mode = sql::ModeOf(*plan, table);
    if (mode == LockStrength::kNone) continue;
    SqlStatus free = co_await WaitForTable(table, mode);
    CO_RETURN_IF_ERROR(free);
  }
  co_return SqlStatus();
}

// Who has waited for a lock wants to see what its last holder has done. Whoever has seen something
// before, and only reads on, goes on with that.
Task<SqlStatus> SessionImpl::SeeWhatIsNew(kv::Span kept) {
  if (txn_.looks_again()) {
    txn_.BeginStatement();
    txn_.UseView();
  }
  if (txn_.data_statements() > 0 && kept.start.empty()) co_return SqlStatus();
  const auto moved = co_await txn_.BeginKvIfNeeded()->CatchUp(std::move(kept));
  if (!moved.has_value()) co_return FromKvError(moved.error());
  co_return SqlStatus();
}

// While nodes of an earlier release are there only those wait for each other who lock by name.
Task<SqlStatus> SessionImpl::LockForNames(const TableDescriptor* table, LockStrength mode,
                                          kv::WaitPolicy wait) {
  if (mode <= LockStrength::kTableRowExclusive) co_return SqlStatus();
  const bool shared = mode == LockStrength::kTableShare;
  SessionTxn* const txn = txn_.BeginKvIfNeeded();
  kv::Key key = TableLockKey(table->id);
  const auto got = co_await txn->Get(
      key, {.lock = shared ? LockStrength::kShared : LockStrength::kExclusive, .wait = wait});
  if (!got.has_value() && got.error().kind == kv::ErrorKind::kLockNotAvailable) {
    co_return NotAvailable(table->name);
  }
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!shared) txn->Delete(std::move(key));
  // Nobody keeps writers off. So the commit has to prove at each level that the rows have stayed.
  kv::Span kept;
  if (KeepsRowsOff(mode)) kept = kv::keys::IndexSpan(table->id, table->primary().id);
  co_return co_await SeeWhatIsNew(std::move(kept));
}

Task<SqlStatus> SessionImpl::LockOne(const TableDescriptor* table, LockStrength mode,
                                     kv::WaitPolicy wait) {
  txn_.BeginKvIfNeeded();
  // Nobody can change the past, so its readers need no lock.
  if (txn_.reads_past() && mode == LockStrength::kTableAccessShare) co_return SqlStatus();
  if (txn_.is_historical()) co_return errors::ReadOnlyTransaction("LOCK TABLE");
  CO_ASSIGN_OR_RETURN(const bool known, co_await HaveTableLocks(services_));
  if (!known) co_return co_await LockForNames(table, mode, wait);
  SessionTxn* const txn = txn_.BeginKvIfNeeded();
  // Statements on rows keep these modes off only where somebody claims the table.
  const bool strong = mode > LockStrength::kTableRowExclusive;
  if (KeepsRowsOff(mode)) {
    SqlStatus claimed = co_await ClaimTable(table->id, mode);
    CO_RETURN_IF_ERROR(claimed);
  }
  if (strong || services_->table_locks->any()) {
    kv::Key key = TableLockKey(table->id);
    const auto got = co_await txn->Get(std::move(key), {.lock = mode, .wait = wait});
    if (!got.has_value() && got.error().kind == kv::ErrorKind::kLockNotAvailable) {
      co_return NotAvailable(table->name);
    }
    if (!got.has_value()) co_return FromKvError(got.error());
  }
  table_uses_->Note(txn->shared(), table->id, mode);
  if (!strong) co_return SqlStatus();
  // Should the lock get lost with its range's leader, two who had it cannot both commit.
  if (kv::LocksConflict(mode, mode)) txn->Delete(TableLockKey(table->id));
  kv::Span kept;
  if (KeepsRowsOff(mode)) kept = kv::keys::IndexSpan(table->id, table->primary().id);
  co_return co_await SeeWhatIsNew(std::move(kept));
}

Task<SqlResult<ExecuteOutcome>> SessionImpl::RunLock(const StatementCall* run) {
  const auto& lock = ast::As<ast::LockTableStatement>(*run->statement->statement());
  if (!txn_.is_explicit() && run->alone) {
    co_return errors::Make("25P01", "LOCK TABLE can only be used in transaction blocks");
  }
  const LockStrength mode = ModeOf(lock.mode);
  std::vector<TablePtr> tables;
  std::function<SqlStatus(CatalogView*)> bind = [&](CatalogView* view) -> SqlStatus {
    tables.clear();
    for (const ast::QualifiedName& name : lock.tables) {
      ASSIGN_OR_RETURN(const Relation relation,
                       view->FindRelation(name.catalog, name.schema, name.name));
      RETURN_IF_ERROR(CheckMayLock(relation, mode, settings_.user().id, view));
      if (TablePtr table = AsTable(relation)) tables.push_back(std::move(table));
    }
    return {};
  };
  SqlStatus found = co_await BindLoop(std::move(bind), [] { return true; });
  CO_RETURN_IF_ERROR(found);
  const kv::WaitPolicy wait = lock.nowait ? kv::WaitPolicy::kError : kv::WaitPolicy::kBlock;
  for (const TablePtr& table : tables) {
    if (table->is_virtual || IsTemporary(table->id)) continue;
    SqlStatus locked = co_await LockOne(table.get(), mode, wait);
    CO_RETURN_IF_ERROR(locked);
  }
  run->out->OnComplete("LOCK TABLE");
  co_return ExecuteOutcome::kComplete;
}

}  // namespace steno::sql
