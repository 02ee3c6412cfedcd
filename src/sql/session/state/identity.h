// Identity: checks which roles a session may act as, and the privileges that no plan checks.
// A session holds its roles by id, and follows their names and attributes as this node learns them.
// Thread-compatible.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "sql/session/state/transaction.h"

namespace steno::sql {

class Identity {
 public:
  // All pointers outlive it.
  Identity(const SessionServices* services, Settings* settings, Transaction* txn,
           DescriptorId database);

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
  // provided, or else the cached ones. That is a claim, which Verify has to confirm.
  SqlResult<Settings::Role> FindRole(std::string_view setting, const std::string& name);
  void set_current_roles(RolesPtr roles) { current_roles_ = std::move(roles); }

  // The user has changed a setting that only superusers may change.
  void ClaimSuperuser(const std::string& setting);
  // Precedes a change of any setting: another node may have demoted the user.
  void ClaimIfPrivileged(std::string_view name);

  // Until it is, no function, statement or host call may begin, no row may be returned, and nothing
  // may commit: the statement could go back to its own role before it ends.
  bool is_verified() const { return claims_.empty(); }
  // Checks the claims against the current roles. 22023, 42501. A false claim stays, so that
  // catching the error gains nothing.
  Task<SqlStatus> Verify();
  // Also drops the claims. After a failure, the caller must fail the transaction.
  Task<SqlStatus> VerifyFinally();

  // Whether FindRole has refused a role by the cached roles.
  bool has_refusal() const { return refused_.has_value(); }
  // Forgets that refusal, and returns whether the current roles allow what was refused.
  Task<SqlResult<bool>> RecheckRefusal();

 private:
  // Says that `user` may change `setting`.
  struct Claim {
    DescriptorId user = 0;
    std::string setting;
    std::optional<std::string> role_name = std::nullopt;  // none: a setting of superusers
    DescriptorId role = 0;                                // that had the name; 0: unknown
    friend auto operator<=>(const Claim&, const Claim&) = default;
  };

  SqlStatus CheckClaim(const Roles& roles, const Claim& claim) const;
  SqlStatus CheckNotReplaced(const Roles& roles) const;
  void Follow(RolesPtr roles);

  const SessionServices& services_;
  Settings& settings_;
  Transaction& txn_;
  const DescriptorId database_;
  const std::string secret_;  // StoredRoles::secret at the login, which differs between clusters
  RolesPtr followed_;         // that the settings agree with
  RolesPtr uncommitted_;      // with the transaction's own changes, if LoadRoles has read them
  RolesPtr current_roles_;
  std::set<Claim> claims_;
  std::optional<Claim> refused_;
};

}  // namespace steno::sql
