#include "sql/catalog/access/roles.h"

#include <algorithm>
#include <bit>
#include <climits>
#include <set>
#include <utility>

#include "sql/catalog/access/default_privileges.h"
#include "sql/catalog/access/languages.h"
#include "sql/catalog/bootstrap.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

struct LaterRole {
  DescriptorId id;
  const char* name;
  int version;
};
constexpr LaterRole kLaterRoles[] = {{4550, "pg_use_reserved_connections", 16},
                                     {kCreateSubscriptionRole, "pg_create_subscription", 16},
                                     {kMaintainRole, "pg_maintain", 17},
                                     {6392, "pg_signal_autovacuum_worker", 18},
                                     {kCoordinationRole, "pg_use_coordination", INT_MAX}};

std::vector<RoleDescriptor> PredefinedRoles() {
  RoleDescriptor root;
  root.id = kRootRoleId;
  root.name = kRootRole;
  root.superuser = root.creates_roles = root.creates_databases = root.logs_in = true;
  root.replicates = root.bypasses_rows = true;
  std::vector<RoleDescriptor> out = {root};
  constexpr std::pair<DescriptorId, const char*> kOthers[] = {
      {kMonitorRole, "pg_monitor"},
      {3374, "pg_read_all_settings"},
      {kReadAllStatsRole, "pg_read_all_stats"},
      {3377, "pg_stat_scan_tables"},
      {kSignalBackendRole, "pg_signal_backend"},
      {kCheckpointRole, "pg_checkpoint"},
      {4569, "pg_read_server_files"},
      {4570, "pg_write_server_files"},
      {4571, "pg_execute_server_program"},
      {kDatabaseOwnerRole, "pg_database_owner"},
      {kReadAllDataRole, "pg_read_all_data"},
      {kWriteAllDataRole, "pg_write_all_data"}};
  for (const auto& [id, name] : kOthers) {
    RoleDescriptor role;
    role.id = id;
    role.name = name;
    if (id == kMonitorRole) {
      for (const DescriptorId of : {3374u, 3375u, 3377u}) role.member_of.push_back({of});
    }
    out.push_back(std::move(role));
  }
  for (const LaterRole& later : kLaterRoles) {
    RoleDescriptor& role = out.emplace_back();
    role.id = later.id;
    role.name = later.name;
  }
  return out;
}

bool IsPublicSchema(DescriptorId id) {
  return id == kPublicSchemaId || id == kPostgresPublicSchemaId;
}

// What `role` has by items of its own, and by none of others.
Privileges GrantableItself(DescriptorId role, const Acl& acl) {
  Privileges out = 0;
  for (const AclItem& item : acl) {
    if (item.grantee == role) out |= item.grantable;
  }
  return out;
}

}  // namespace

int FirstVersionOfRole(DescriptorId role) {
  const auto* const later = std::ranges::find(kLaterRoles, role, &LaterRole::id);
  return later == std::end(kLaterRoles) ? kOldestRoleVersion : later->version;
}

Roles::Roles(StoredRoles stored) : stored_(std::move(stored)) {
  for (RoleDescriptor& role : PredefinedRoles()) roles_[role.id] = std::move(role);
  for (const RoleDescriptor& role : stored_.roles) roles_[role.id] = role;
  for (const auto& [id, role] : roles_) ids_[role.name] = id;
}

const RoleDescriptor* Roles::Find(DescriptorId id) const {
  const auto it = roles_.find(id);
  return it == roles_.end() ? nullptr : &it->second;
}

const RoleDescriptor* Roles::Find(std::string_view name) const {
  const auto it = ids_.find(name);
  return it == ids_.end() ? nullptr : Find(it->second);
}

std::string Roles::NameOf(DescriptorId id) const {
  const RoleDescriptor* const role = Find(id);
  return role == nullptr ? "unknown (OID=" + std::to_string(id) + ")" : role->name;
}

bool Roles::IsSuperuser(DescriptorId role) const {
  const RoleDescriptor* const found = Find(role);
  return found != nullptr && found->superuser;
}

bool Roles::Reaches(DescriptorId role, DescriptorId of, Path path) const {
  if (role == of) return true;
  std::set<DescriptorId> known = {role};
  std::vector<DescriptorId> open = {role};
  while (!open.empty()) {
    const RoleDescriptor* const one = Find(open.back());
    open.pop_back();
    if (one == nullptr) continue;
    for (const Membership& membership : one->member_of) {
      if (path == Path::kInherit && !membership.inherit.value_or(one->inherits)) continue;
      if (path == Path::kSet && !membership.set) continue;
      if (membership.role == of) return true;
      if (known.insert(membership.role).second) open.push_back(membership.role);
    }
  }
  return false;
}

bool Roles::IsMember(DescriptorId role, DescriptorId of) const {
  return IsSuperuser(role) || Reaches(role, of, Path::kAnyGrant);
}

bool Roles::MayBecome(DescriptorId role, DescriptorId other) const {
  return IsSuperuser(role) || Reaches(role, other, Path::kSet);
}

bool Roles::Inherits(DescriptorId role, DescriptorId of) const {
  return IsSuperuser(role) || Reaches(role, of, Path::kInherit);
}

std::set<DescriptorId> Roles::WithMembers(DescriptorId role) const {
  std::set<DescriptorId> members = {role};
  for (const auto& [id, other] : roles_) {
    if (Reaches(id, role, Path::kAnyGrant)) members.insert(id);
  }
  return members;
}

bool Roles::Administers(DescriptorId role, DescriptorId of) const {
  if (IsSuperuser(role)) return true;
  for (const auto& [id, other] : roles_) {
    for (const Membership& membership : other.member_of) {
      const bool admin = membership.role == of && membership.admin;
      if (admin && Reaches(role, id, Path::kAnyGrant)) return true;
    }
  }
  return false;
}

Roles::Held Roles::HeldBy(DescriptorId role, DescriptorId owner, const Acl& acl) const {
  Held held;
  if (Inherits(role, owner)) held.grantable = ~Privileges{0};
  for (const AclItem& item : acl) {
    if (item.grantee != kPublicRole && !Inherits(role, item.grantee)) continue;
    held.granted |= item.granted;
    held.grantable |= item.grantable;
  }
  if (IsSuperuser(role)) held.granted = ~Privileges{0};
  return held;
}

Roles::Grantor Roles::BestGrantor(DescriptorId role, DescriptorId owner, const Acl& acl,
                                  Privileges wanted) const {
  if (Inherits(role, owner)) return {owner, wanted};
  Grantor best{role, GrantableItself(role, acl) & wanted};
  for (const auto& [id, other] : roles_) {
    if (!Reaches(role, id, Path::kInherit)) continue;
    const Privileges may = GrantableItself(id, acl) & wanted;
    if (std::popcount(may) > std::popcount(best.may)) best = {id, may};
  }
  return best;
}

PlaceAccess Roles::PlaceOf(DescriptorId id) const {
  const auto stored = stored_.places.find(id);
  if (stored != stored_.places.end()) return stored->second;
  PlaceAccess place;
  if (id >= kFirstLanguagePlace) {
    place = PlaceOf(LanguageOfPlace(id)->oid);
    place.database = DatabaseOfLanguagePlace(id);
    return place;
  }
  if (!IsPublicSchema(id)) return place;
  place.database = id == kPublicSchemaId ? kDefaultDatabaseId : kPostgresDatabaseId;
  place.owner = kDatabaseOwnerRole;
  place.acl = DefaultAcl(ObjectClass::kSchema, place.owner);
  place.acl->push_back({kPublicRole, place.owner, privilege::kUsage, 0});
  return place;
}

DescriptorId Roles::OwnerOfDatabaseOf(DescriptorId place) const {
  const DescriptorId database = PlaceOf(place).database;
  return database == 0 ? kRootRoleId : PlaceOf(database).owner;
}

Acl Roles::AclOfPlace(DescriptorId id) const {
  const PlaceAccess place = PlaceOf(id);
  if (place.acl.has_value()) return *place.acl;
  // Languages have the rights of types.
  if (LanguageOfPlace(id) != nullptr) return DefaultAcl(ObjectClass::kType, place.owner);
  const bool stored = stored_.places.contains(id) && place.database == 0;
  const bool database = stored || id == kDefaultDatabaseId || id == kPostgresDatabaseId;
  return DefaultAcl(database ? ObjectClass::kDatabase : ObjectClass::kSchema, place.owner);
}

bool Roles::MayUse(DescriptorId role, DescriptorId place, Privileges what) const {
  if (role == kRootRoleId || place == kPgCatalogId || place == kInformationSchemaId) return true;
  const bool reads_all = what == privilege::kUsage && LanguageOfPlace(place) == nullptr &&
                         (Inherits(role, kReadAllDataRole) || Inherits(role, kWriteAllDataRole));
  const DescriptorId owner = role == kDatabaseOwnerRole ? role : OwnerOfDatabaseOf(place);
  const Acl acl = WithOwner(AclOfPlace(place), kDatabaseOwnerRole, owner);
  return reads_all || (HeldBy(role, PlaceOf(place).owner, acl).granted & what) == what;
}

bool Roles::OwnsPlace(DescriptorId role, DescriptorId place) const {
  const DescriptorId owner = PlaceOf(place).owner;
  return Inherits(role, owner == kDatabaseOwnerRole ? OwnerOfDatabaseOf(place) : owner);
}

DescriptorId DatabaseOfDefaults(const Roles& roles, DescriptorId schema) {
  if (schema == 0) return kDefaultDatabaseId;
  const DescriptorId database = roles.PlaceOf(schema).database;
  if (database != 0) return database;
  // Databases that users made have a place. Schemas of the first release may have none.
  const bool is_database = schema == kPostgresDatabaseId || roles.stored().places.contains(schema);
  return is_database ? schema : kDefaultDatabaseId;
}

std::optional<Acl> Roles::AclOfNew(DescriptorId owner, DescriptorId schema,
                                   ObjectClass object) const {
  const DescriptorId all = AllSchemasOf(DatabaseOfDefaults(*this, schema));
  std::optional<Acl> everywhere;
  Acl here;
  for (const DefaultPrivileges& one : stored_.defaults) {
    if (one.role != owner || one.object != object) continue;
    if (one.schema == all) everywhere = one.acl;
    if (one.schema != all && one.schema == schema) here = one.acl;
  }
  if (!everywhere.has_value() && here.empty()) return std::nullopt;
  const Acl usual = DefaultAcl(object, owner);
  Acl out = everywhere.value_or(usual);
  out.insert(out.end(), here.begin(), here.end());
  // Puts together what has the same grantee and grantor.
  out = WithOwner(out, owner, owner);
  if (out == usual) return std::nullopt;
  return out;
}

namespace {

SqlStatus TakeWhatRestsOn(DescriptorId grantor, Privileges lost, DescriptorId owner, bool cascade,
                          const Roles& roles, Acl* acl) {
  if (grantor == owner) return {};  // who never loses the right to grant
  lost &= ~roles.HeldBy(grantor, owner, *acl).grantable;
  const auto rests = [&](const AclItem& item) {
    return item.grantor == grantor && ((item.granted | item.grantable) & lost) != 0;
  };
  // Each turn takes something away.
  for (auto it = std::ranges::find_if(*acl, rests); it != acl->end();
       it = std::ranges::find_if(*acl, rests)) {
    if (!cascade) {
      return errors::Make(sqlstate::kDependentObjectsStillExist, "dependent privileges exist")
          .WithHint("Use CASCADE to revoke them too.");
    }
    const AclItem gone{it->grantee, grantor, lost, lost};
    RETURN_IF_ERROR(TakeFromAcl(gone, owner, cascade, roles, acl));
  }
  return {};
}

}  // namespace

SqlStatus AddToAcl(const AclItem& item, DescriptorId owner, const Roles& roles, Acl* acl) {
  if (item.grantor != owner && item.grantable != 0) {
    // Without what the grantee could give himself.
    Acl without = *acl;
    for (const AclItem& other : *acl) {
      if (other.grantee != item.grantee || other.grantable == 0) continue;
      const AclItem gone{other.grantee, other.grantor, other.granted, other.grantable};
      RETURN_IF_ERROR(TakeFromAcl(gone, owner, /*cascade=*/true, roles, &without));
    }
    const Privileges still = roles.HeldBy(item.grantor, owner, without).grantable;
    if ((item.grantable & ~still) != 0) {
      return errors::Make("0LP01", "grant options cannot be granted back to your own grantor");
    }
  }
  const auto same = std::ranges::find_if(*acl, [&](const AclItem& other) {
    return other.grantee == item.grantee && other.grantor == item.grantor;
  });
  if (same == acl->end()) {
    acl->push_back(item);
  } else {
    same->granted |= item.granted;
    same->grantable |= item.grantable;
  }
  return {};
}

SqlStatus TakeFromAcl(const AclItem& item, DescriptorId owner, bool cascade, const Roles& roles,
                      Acl* acl) {
  const auto same = std::ranges::find_if(*acl, [&](const AclItem& other) {
    return other.grantee == item.grantee && other.grantor == item.grantor;
  });
  if (same == acl->end()) return {};
  const Privileges lost = same->grantable & item.grantable;
  same->granted &= ~item.granted;
  same->grantable &= ~item.grantable;
  if (same->granted == 0 && same->grantable == 0) acl->erase(same);
  return lost == 0 ? SqlStatus() : TakeWhatRestsOn(item.grantee, lost, owner, cascade, roles, acl);
}

}  // namespace steno::sql
