#include "sql/session/state/lookups/find_sequence.h"

#include <memory>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/access/access.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<SqlResult<bool>> MayInsertInto(DescriptorId table, DescriptorId user, RolesPtr roles,
                                    kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const auto found,
                      co_await Catalog::ReadDescriptor(txn, table, /*lock=*/false));
  const auto relation = found.has_value() ? RelationOf(*found) : std::nullopt;
  if (!relation.has_value()) co_return false;
  CO_ASSIGN_OR_RETURN(const RelationAccess access, co_await ReadRelationAccess(txn, table));
  const Privileges held = HeldOnRelation(*roles, user, *relation, access).granted;
  co_return (held & privilege::kInsert) != 0;
}

// The caller reports it if `found` is no sequence.
Task<SqlStatus> CheckSequencePrivilege(Catalog* catalog, DescriptorId user,
                                       const SqlResult<CatalogView::Loaded>* found,
                                       std::string_view change, kv::Txn* txn) {
  if (!found->has_value()) co_return SqlStatus();
  const CatalogView::Loaded& loaded = **found;
  if (!loaded.relation.has_value()) co_return SqlStatus();
  const Relation& relation = *loaded.relation;
  const SequencePtr sequence = AsSequence(relation);
  if (sequence == nullptr || user == kRootRoleId) co_return SqlStatus();
  // The owner need not wait for a read of the roles while nothing has been revoked.
  const bool as_it_was = loaded.access == nullptr || !loaded.access->acl.has_value();
  if (sequence->owner == user && as_it_was) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await catalog->LoadRoles(txn));
  const RelationAccess none;
  const RelationAccess& access = loaded.access == nullptr ? none : *loaded.access;
  Privileges enough = privilege::kUsage | privilege::kSelect;
  if (change == "nextval()") enough = privilege::kUsage | privilege::kUpdate;
  if (change == "setval()") enough = privilege::kUpdate;
  if ((HeldOnRelation(*roles, user, relation, access).granted & enough) != 0) {
    co_return SqlStatus();
  }
  if (sequence->identity && change == "nextval()") {
    CO_ASSIGN_OR_RETURN(const bool inserts,
                        co_await MayInsertInto(sequence->owner_table, user, roles, txn));
    if (inserts) co_return SqlStatus();
  }
  co_return errors::InsufficientPrivilege("permission denied for sequence " + sequence->name);
}

}  // namespace

Task<SqlResult<KnownSequence>> FindSequence(const SessionServices* services,
                                            Transaction* transaction, DescriptorId database,
                                            DescriptorId user, DescriptorId id,
                                            std::string_view change) {
  if (!change.empty() && transaction->read_only()) co_return errors::ReadOnlyTransaction(change);
  // What the transaction has changed only it can see; all else is read beside it, so that it does
  // not depend on the sequence.
  std::unique_ptr<kv::Txn> beside;
  kv::Txn* txn = nullptr;
  if (transaction->changes().changed || IsTemporary(id)) {
    txn = transaction->BeginKvIfNeeded();
  } else {
    beside = services->db->Begin({.label = "sequence", .read_only = true});
    txn = beside.get();
  }
  auto loaded = co_await services->catalog->LoadRelation(txn, id);
  SqlStatus allowed =
      co_await CheckSequencePrivilege(services->catalog, user, &loaded, change, txn);
  // Only a change of the value checks that the cached descriptor is current.
  if ((change.empty() || !allowed.has_value()) && loaded.has_value() && user != kRootRoleId) {
    kv::Key key = kv::keys::Descriptor(id);
    const auto newest = co_await txn->Get(std::move(key), kv::GetOptions());
    if (newest.has_value() && newest->version != loaded->version) {
      services->catalog->Forget(id);
      loaded = co_await services->catalog->LoadRelation(txn, id);
      allowed = co_await CheckSequencePrivilege(services->catalog, user, &loaded, change, txn);
    }
  }
  if (beside != nullptr) co_await beside->Rollback();
  CO_RETURN_IF_ERROR(loaded);
  // OIDs are cluster-wide. CREATE DATABASE reads the sequences of its template as root.
  const auto is_visible = [&](const auto& one) {
    return one->database_id == database || one->id < kFirstUserId || user == kRootRoleId;
  };
  if (!loaded->relation.has_value() || !std::visit(is_visible, *loaded->relation)) {
    co_return errors::Make(sqlstate::kUndefinedTable,
                           "relation with OID " + std::to_string(id) + " does not exist");
  }
  const SequencePtr sequence = AsSequence(*loaded->relation);
  if (sequence == nullptr) {
    co_return errors::WrongObjectType(NameOf(*loaded->relation), "a sequence");
  }
  CO_RETURN_IF_ERROR(allowed);
  co_return KnownSequence{sequence, loaded->version};
}

Task<SqlStatus> AwaitSequenceMove(const SessionServices* services, Transaction* transaction,
                                  kv::Key key) {
  constexpr kv::GetOptions kShare{
      .lock = kv::LockStrength::kShared, .newest = true, .always_locks = true};
  kv::Txn* txn = transaction->BeginKvIfNeeded();
  // A reader of the past can take no lock, and so is part of no deadlock.
  std::unique_ptr<kv::Txn> beside;
  if (transaction->is_historical()) {
    beside = services->db->Begin({.label = "sequence"});
    txn = beside.get();
  }
  const auto got = co_await txn->Get(std::move(key), kShare);
  if (beside != nullptr) co_await beside->Rollback();
  co_return got.has_value() ? SqlStatus() : FromKvError(got.error());
}

}  // namespace steno::sql
