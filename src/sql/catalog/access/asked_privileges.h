// What has_table_privilege(), pg_has_role() and their kin are asked for: "SELECT, INSERT WITH GRANT
// OPTION". Pure.
#pragma once

#include <string_view>
#include <vector>

#include "sql/catalog/access/acl.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// MAINTAIN, which no list has: owners and the members of pg_maintain hold it.
inline constexpr Privileges kAskedMaintain = Privileges{1} << 31;

struct AskedPrivilege {
  Privileges privilege = 0;
  bool grantable = false;
};
struct AskedRole {
  bool usage = false;
  bool admin = false;
  bool set = false;  // with none of them: membership
};

// `kind` is that of SystemCatalog::PrivilegeQuestion. 22023 for what objects of the kind have not.
SqlResult<std::vector<AskedPrivilege>> AskedPrivileges(std::string_view text, char kind);
SqlResult<std::vector<AskedRole>> AskedRoles(std::string_view text);

}  // namespace steno::sql
