// Identity: checks which roles a session may act as, and the privileges that no plan checks.
// A session holds its roles by id, and follows their names and attributes as this node learns them.
// Thread-compatible.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "sql/session/state/transaction.h"

namespace steno::sql {

class Identity {
 public:
  // All pointers outlive it.
  Identity(const SessionServices* services, Settings* settings, Transaction* txn);

  // Precedes each statement. Returns false if the cached roles are outdated: LoadRoles must follow.
  bool FollowCachedRoles();
  // 28000 if a restore has replaced the roles since the login, so that the session's ids now belong
  // to other roles. The first asks this node's cache, and the second the cluster.
  SqlStatus CheckNotReplaced() const { return CheckNotReplaced(*CachedRoles()); }
  Task<SqlStatus> VerifyNotReplaced();
  // Returns the role's latest known name. 42704 if it has been dropped.
  SqlResult<std::string> NameOf(DescriptorId role) const;

  // Returns the roles that this node has cached, which may be stale.
  RolesPtr CachedRoles() const;
  // Returns the current roles, with the transaction's own changes.
  Task<SqlResult<RolesPtr>> LoadRoles();
  // Fails with 42501 unless the user is a superuser, or has the privileges of `or_role`.
  Task<SqlStatus> CheckSuperuser(std::string message, DescriptorId or_role = 0);
  Task<SqlResult<Settings::Actor>> FindActor(DescriptorId role);

  // Implements Settings::FindRole. It cannot wait, so it uses the roles that set_current_roles has
  // provided, or else the cached ones. In that case Verify must follow the statement.
  SqlResult<Settings::Role> FindRole(std::string_view setting, const std::string& name);
  void set_current_roles(RolesPtr roles) { current_roles_ = std::move(roles); }

  bool is_verified() const { return is_verified_; }
  void RequireVerification() { is_verified_ = false; }
  // Checks against the current roles that the session may be who it has become. 22023, 42501.
  Task<SqlStatus> Verify();

 private:
  // 42501 unless `setting` may be set to the role.
  SqlStatus CheckRole(const Roles& roles, std::string_view setting, DescriptorId role) const;
  SqlStatus CheckCurrentRoles(const Roles& roles) const;
  SqlStatus CheckNotReplaced(const Roles& roles) const;
  void Follow(RolesPtr roles);

  const SessionServices& services_;
  Settings& settings_;
  Transaction& txn_;
  const std::string secret_;  // StoredRoles::secret at the login, which differs between clusters
  RolesPtr followed_;         // that the settings agree with
  RolesPtr uncommitted_;      // with the transaction's own changes, if LoadRoles has read them
  RolesPtr current_roles_;
  bool is_verified_ = true;
};

}  // namespace steno::sql
