#include "sql/coordination/privileges.h"

#include <memory>
#include <optional>
#include <utility>

#include "base/status_macros.h"
#include "sql/catalog/access/log_access.h"
#include "sql/catalog/catalog.h"
#include "sql/services/cluster_format.h"
#include "sql/types/errors.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

Task<SqlResult<bool>> HasLogOwners(const CoordinationHost* host) {
  return ReadHasFormat(host->db, host->cluster_settings, ClusterFormat::kNinth);
}

// Returns null for root, who needs no privilege.
Task<SqlResult<RolesPtr>> RolesToCheck(const CoordinationHost* host) {
  if (host->settings->user().id == kRootRoleId) co_return RolesPtr();
  co_return co_await host->load_roles();
}

SqlStatus CheckHasCoordinationRole(const Roles& roles, DescriptorId user) {
  if (roles.Inherits(user, kCoordinationRole)) return {};
  return errors::InsufficientPrivilege("permission denied to use locks, elections and logs")
      .WithHint("Grant the role pg_use_coordination.");
}

// With `claims`, a name that nobody has used becomes the user's, and an old log gets a record, so
// that later calls need no scan. An entry is appended outside the session's transaction, and so is
// this.
Task<SqlResult<std::optional<LogAccess>>> FindLog(const CoordinationHost* host, std::string log,
                                                  bool claims) {
  constexpr int kAttemptsMax = 10;
  for (int attempt = 1;; ++attempt) {
    const std::unique_ptr<kv::Txn> txn = host->db->Begin({.label = "log", .read_only = !claims});
    SqlResult<std::optional<LogAccess>> access = co_await ReadLogAccess(txn.get(), log);
    if (claims && access.has_value() && !(access->has_value() && (*access)->has_record)) {
      const LogAccess own = access->value_or(NewLogAccess(host->settings->user().id));
      PutLogAccess(txn.get(), log, own);
      const auto committed = co_await txn->Commit();
      if (committed.has_value()) co_return std::optional(own);
      access = FromKvError(committed.error());
    } else {
      co_await txn->Rollback();
    }
    const bool conflicts =
        !access.has_value() && access.error().sqlstate == sqlstate::kSerializationFailure;
    if (!conflicts || attempt == kAttemptsMax) co_return access;
  }
}

}  // namespace

Task<SqlResult<bool>> CheckMayCoordinate(const CoordinationHost* host, DescriptorId over_all) {
  // The format comes first, so that the roles include the grants of the upgrade.
  CO_ASSIGN_OR_RETURN(const bool is_enforced, co_await HasLogOwners(host));
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesToCheck(host));
  const DescriptorId user = host->settings->user().id;
  if (roles == nullptr || roles->Inherits(user, over_all)) co_return true;
  if (is_enforced) CO_RETURN_IF_ERROR(CheckHasCoordinationRole(*roles, user));
  co_return false;
}

Task<SqlStatus> CheckMayUseLog(const CoordinationHost* host, std::string log, Privileges needed) {
  CO_ASSIGN_OR_RETURN(const bool is_enforced, co_await HasLogOwners(host));
  if (!is_enforced) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await RolesToCheck(host));
  const DescriptorId user = host->settings->user().id;
  const bool appends = needed == privilege::kInsert;
  const bool has_all =
      roles == nullptr || roles->Inherits(user, appends ? kWriteAllDataRole : kReadAllDataRole);
  if (has_all && !appends) co_return SqlStatus();
  if (!has_all) CO_RETURN_IF_ERROR(CheckHasCoordinationRole(*roles, user));
  CO_ASSIGN_OR_RETURN(const std::optional<LogAccess> access, co_await FindLog(host, log, appends));
  if (has_all || !access.has_value()) co_return SqlStatus();
  if ((roles->HeldBy(user, access->owner, access->acl).granted & needed) != 0)
    co_return SqlStatus();
  co_return errors::InsufficientPrivilege("permission denied for log \"" + log + "\"");
}

Task<SqlResult<std::vector<Row>>> ListLogPrivileges(const CoordinationHost* host, std::string log) {
  CO_RETURN_IF_ERROR(co_await CheckMayCoordinate(host, kReadAllDataRole));
  CO_ASSIGN_OR_RETURN(const std::optional<LogAccess> access,
                      co_await FindLog(host, std::move(log), /*claims=*/false));
  std::vector<Row> rows;
  if (!access.has_value()) co_return rows;
  CO_ASSIGN_OR_RETURN(const RolesPtr roles, co_await host->load_roles());
  const auto name_of = [&roles](DescriptorId role) { return roles->NameOf(role); };
  std::vector<Datum> items;
  items.reserve(access->acl.size());
  for (const AclItem& item : access->acl) items.push_back(Datum::String(ToText(item, name_of)));
  rows.push_back({Datum::String(name_of(access->owner)),
                  Datum::FromArray(ArrayValue::Of(TypeId::kAclItem, std::move(items)))});
  co_return rows;
}

}  // namespace steno::sql
