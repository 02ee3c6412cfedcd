// Within a database, its owner is the only member of pg_database_owner.
#pragma once

#include "sql/catalog/access/roles.h"

namespace steno::sql {

// Roles::HeldBy for an object in `database`.
inline Roles::Held HeldInDatabase(const Roles& roles, DescriptorId database, DescriptorId role,
                                  DescriptorId owner, const Acl& acl) {
  Roles::Held held = roles.HeldBy(role, owner, acl);
  for (const AclItem& item : acl) {
    if (item.grantee == kDatabaseOwnerRole && roles.OwnsPlace(role, database))
      held.granted |= item.granted;
  }
  return held;
}

}  // namespace steno::sql
