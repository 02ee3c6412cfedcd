// Writes of roles and privileges, and the reads by which a transaction depends on them.
#include <algorithm>
#include <utility>

#include "auth/verifier.h"
#include "kv/api/keys.h"
#include "sql/catalog/access/final_access.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_records.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using catalog_records::Damaged;
using catalog_records::kDefaultsOf;
using catalog_records::kPlace;
using catalog_records::kRelation;
using catalog_records::kRole;
using catalog_records::kRolesVersion;
using catalog_records::PrivilegeVersionKey;

constexpr size_t kSecretBytes = 32;

Task<SqlStatus> DependOnKey(kv::Txn* txn, kv::Key key) {
  const auto got = co_await txn->Get(std::move(key), kv::GetOptions());
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return SqlStatus();
}

}  // namespace

Task<SqlStatus> DependOnAllRoles(kv::Txn* txn) {
  return DependOnKey(txn, kv::keys::Access(kRolesVersion, 1));
}

Task<SqlStatus> DependOnPlace(kv::Txn* txn, DescriptorId place) {
  return DependOnKey(txn, kv::keys::Access(kPlace, place));
}

Task<SqlStatus> DependOnDefaults(kv::Txn* txn, DescriptorId role) {
  return DependOnKey(txn, kv::keys::Access(kDefaultsOf, role));
}

Task<SqlStatus> DependOnPrivilegeVersions(kv::Txn* txn, DescriptorId role, DescriptorId database) {
  std::vector<kv::Key> keys = {PrivilegeVersionKey(role), PrivilegeVersionKey(database)};
  const auto got = co_await txn->MultiGet(std::move(keys), kv::GetOptions());
  if (!got.has_value()) co_return FromKvError(got.error());
  co_return SqlStatus();
}

Task<SqlStatus> DependOnRoles(kv::Txn* txn, std::set<DescriptorId> roles) {
  // Predefined roles cannot be dropped, and need not be stored.
  const std::vector<DescriptorId> ids(roles.lower_bound(kFirstUserId), roles.lower_bound(kNoRole));
  if (ids.empty()) co_return SqlStatus();
  std::vector<kv::Key> keys;
  keys.reserve(ids.size());
  for (const DescriptorId id : ids) keys.push_back(kv::keys::Access(kRole, id));
  const auto got = co_await txn->MultiGet(std::move(keys), kv::GetOptions());
  if (!got.has_value()) co_return FromKvError(got.error());
  for (size_t i = 0; i < ids.size(); ++i) {
    if ((*got)[i].value.has_value()) continue;
    co_return errors::Make(sqlstate::kUndefinedObject,
                           "role " + std::to_string(ids[i]) + " was concurrently dropped");
  }
  co_return SqlStatus();
}

Task<SqlStatus> NoteRolesChange(kv::Txn* txn, RolesChange change) {
  kv::GetOptions options;
  if (change != RolesChange::kAddsToPlace) {
    CO_RETURN_IF_ERROR(co_await DependOnAllRoles(txn));
    options.lock = kv::LockStrength::kExclusive;
  }
  // The first change gives the cluster its secret.
  kv::Key key = kv::keys::Access(kRolesVersion, 0);
  auto got = co_await txn->Get(std::move(key), options);
  if (!got.has_value()) co_return FromKvError(got.error());
  if (change == RolesChange::kChanges || !got->value.has_value()) {
    txn->Put(kv::keys::Access(kRolesVersion, 0),
             got->value.value_or(auth::RandomBytes(kSecretBytes)));
  }
  if (change != RolesChange::kChanges) txn->Put(kv::keys::Access(kRolesVersion, 1), "");
  co_return SqlStatus();
}

Task<SqlResult<bool>> RenewPrivilegeVersions(kv::Txn* txn, std::set<DescriptorId> subjects) {
  std::vector<kv::Key> keys;
  keys.reserve(subjects.size());
  for (const DescriptorId subject : subjects) keys.push_back(PrivilegeVersionKey(subject));
  const auto got = co_await txn->MultiGet(std::move(keys), kv::GetOptions());
  if (!got.has_value()) co_return FromKvError(got.error());
  for (const DescriptorId subject : subjects) PutPrivilegeVersion(txn, subject);
  co_return std::ranges::all_of(*got, [](const auto& read) { return read.value.has_value(); });
}

void PutPrivilegeVersion(kv::Txn* txn, DescriptorId subject) {
  txn->Put(PrivilegeVersionKey(subject), "");
}

void DeletePrivilegeVersion(kv::Txn* txn, DescriptorId subject) {
  txn->Delete(PrivilegeVersionKey(subject));
}

std::vector<kv::Write> FirstRoleWrites(const RoleDescriptor& role) {
  return {{kv::keys::Access(kRolesVersion, 0), auth::RandomBytes(kSecretBytes)},
          {kv::keys::Access(kRole, role.id), EncodeRole(role)}};
}

void PutRole(kv::Txn* txn, const RoleDescriptor& role) {
  txn->Put(kv::keys::Access(kRole, role.id), EncodeRole(role));
}
void DeleteRole(kv::Txn* txn, DescriptorId role) {
  txn->Delete(kv::keys::Access(kRole, role));
}

void PutPlace(kv::Txn* txn, DescriptorId id, const PlaceAccess& place) {
  txn->Put(kv::keys::Access(kPlace, id), EncodePlace(place));
}
void DeletePlace(kv::Txn* txn, DescriptorId id) {
  RecordFinalPlace(txn, id);
  txn->Delete(kv::keys::Access(kPlace, id));
}

void PutDefaultPrivileges(kv::Txn* txn, DescriptorId role,
                          const std::vector<DefaultPrivileges>& defaults) {
  if (defaults.empty()) return txn->Delete(kv::keys::Access(kDefaultsOf, role));
  txn->Put(kv::keys::Access(kDefaultsOf, role), EncodeDefaults(defaults));
}

Task<SqlResult<RelationAccess>> ReadRelationAccess(kv::Txn* txn, DescriptorId id) {
  kv::Key key = kv::keys::Access(kRelation, id);
  auto got = co_await txn->Get(std::move(key), kv::GetOptions());
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return RelationAccess();
  auto access = DecodeRelationAccess(*got->value);
  if (!access.has_value()) co_return Damaged("privileges on", id);
  co_return *std::move(access);
}

void PutRelationAccess(kv::Txn* txn, DescriptorId id, const RelationAccess& access) {
  if (access == RelationAccess()) return txn->Delete(kv::keys::Access(kRelation, id));
  txn->Put(kv::keys::Access(kRelation, id), EncodeRelationAccess(access));
}

}  // namespace steno::sql
