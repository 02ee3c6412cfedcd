#include "sql/session/state/lookups/find_sequence.h"

#include <memory>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/access/access.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

Task<SqlStatus> CheckSequencePrivilege(Catalog* catalog, DescriptorId user,
                                       CatalogView::Loaded loaded, std::string_view change,
                                       kv::Txn* txn) {
  const Relation& relation = *loaded.relation;
  const SequencePtr sequence = AsSequence(relation);
  // Who may insert into a table may have the next value of its identity column.
  if (user == kRootRoleId || (sequence->identity && change == "nextval()")) co_return SqlStatus();
  // Nor does its owner wait for a read of the roles, while nobody has taken anything from him.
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
  co_return errors::InsufficientPrivilege("permission denied for sequence " + sequence->name);
}

}  // namespace

Task<SqlResult<KnownSequence>> FindSequence(const SessionServices* services,
                                            Transaction* transaction, DescriptorId user,
                                            DescriptorId id, std::string_view change) {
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
  // What changes it proves that it is as it was known to be; what only looks does so here.
  if (change.empty() && loaded.has_value() && user != kRootRoleId) {
    kv::Key key = kv::keys::Descriptor(id);
    const auto newest = co_await txn->Get(std::move(key), kv::GetOptions());
    if (newest.has_value() && newest->version != loaded->version) {
      services->catalog->Forget(id);
      loaded = co_await services->catalog->LoadRelation(txn, id);
    }
  }
  SqlStatus allowed;
  if (loaded.has_value() && loaded->relation.has_value() && AsSequence(*loaded->relation)) {
    allowed = co_await CheckSequencePrivilege(services->catalog, user, *loaded, change, txn);
  }
  if (beside != nullptr) co_await beside->Rollback();
  CO_RETURN_IF_ERROR(loaded);
  if (!loaded->relation.has_value()) {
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

}  // namespace steno::sql
