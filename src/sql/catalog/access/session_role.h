// The role of a session, which may have been renamed or dropped since the login.
#pragma once

#include <string>
#include <string_view>

#include "sql/catalog/access/roles.h"
#include "sql/expr/server_view.h"
#include "sql/types/errors.h"

namespace steno::sql {

// Returns 0 if the session has only a name, and no role has that name.
inline DescriptorId RoleIdOf(const SessionRole& user, const Roles& roles) {
  if (user.id != 0) return user.id;
  const RoleDescriptor* const role = roles.Find(std::string_view(user.name));
  return role == nullptr ? 0 : role->id;
}

inline SqlError DroppedRole(DescriptorId role) {
  return errors::Make(sqlstate::kUndefinedObject, "invalid role OID: " + std::to_string(role));
}

}  // namespace steno::sql
