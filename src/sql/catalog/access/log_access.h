// The owner of a log of steno.append(), and what other roles may do with it. There may be many
// logs, so their records are not part of the catalog.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/access/acl.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// GRANT names a log as a table of this schema.
inline constexpr std::string_view kLogSchema = "pg_log";
inline constexpr Privileges kLogPrivileges = privilege::kSelect | privilege::kInsert;

struct LogAccess {
  DescriptorId owner = kRootRoleId;
  Acl acl;
  bool has_record = true;
  friend bool operator==(const LogAccess&, const LogAccess&) = default;
};

kv::Span AllLogAccess();
LogAccess NewLogAccess(DescriptorId owner);

// nullopt: nobody has used the name. A log from before format 9 has no record; it belongs to root,
// and is open to PUBLIC.
Task<SqlResult<std::optional<LogAccess>>> ReadLogAccess(kv::Txn* txn, std::string log);
// REQUIRES: the cluster has format 9.
void PutLogAccess(kv::Txn* txn, std::string_view log, const LogAccess& access);
// Lets `change` edit each record.
Task<SqlStatus> ChangeEachLogAccess(kv::Txn* txn, std::function<SqlStatus(LogAccess*)> change);

}  // namespace steno::sql
