// Within a database, its owner is the only member of pg_database_owner.
#pragma once

#include <algorithm>
#include <bit>

#include "sql/catalog/access/roles.h"

namespace steno::sql {

// Roles::Inherits in `database`.
inline bool InheritsInDatabase(const Roles& roles, DescriptorId database, DescriptorId role,
                               DescriptorId of) {
  return roles.Inherits(role, of) || (of == kDatabaseOwnerRole && roles.OwnsPlace(role, database));
}

// Roles::IsMember in `database`.
inline bool IsMemberInDatabase(const Roles& roles, DescriptorId database, DescriptorId role,
                               DescriptorId of) {
  return roles.IsMember(role, of) ||
         (of == kDatabaseOwnerRole && roles.IsMember(role, roles.PlaceOf(database).owner));
}

// Roles::MayBecome in `database`.
inline bool MayBecomeInDatabase(const Roles& roles, DescriptorId database, DescriptorId role,
                                DescriptorId other) {
  return roles.MayBecome(role, other) ||
         (other == kDatabaseOwnerRole && roles.MayBecome(role, roles.PlaceOf(database).owner));
}

// Roles::HeldBy for an object in `database`.
inline Roles::Held HeldInDatabase(const Roles& roles, DescriptorId database, DescriptorId role,
                                  DescriptorId owner, const Acl& acl) {
  const Roles::Held own = roles.HeldBy(role, owner, acl);
  const bool is_named = owner == kDatabaseOwnerRole ||
                        std::ranges::count(acl, kDatabaseOwnerRole, &AclItem::grantee) > 0;
  if (!is_named || !roles.OwnsPlace(role, database)) return own;
  const Roles::Held more = roles.HeldBy(kDatabaseOwnerRole, owner, acl);
  return {own.granted | more.granted, own.grantable | more.grantable};
}

// Roles::BestGrantor for an object in `database`.
inline Roles::Grantor BestGrantorInDatabase(const Roles& roles, DescriptorId database,
                                            DescriptorId role, DescriptorId owner, const Acl& acl,
                                            Privileges wanted) {
  const Roles::Grantor own = roles.BestGrantor(role, owner, acl, wanted);
  if (!roles.OwnsPlace(role, database)) return own;
  const Roles::Grantor group = roles.BestGrantor(kDatabaseOwnerRole, owner, acl, wanted);
  return group.role == owner || std::popcount(group.may) > std::popcount(own.may) ? group : own;
}

}  // namespace steno::sql
