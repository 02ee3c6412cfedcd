// How a node's Catalog learns that privileges on built-in objects have changed (ADR 41).
#include <algorithm>
#include <memory>

#include "sql/catalog/catalog.h"

namespace steno::sql {

void Catalog::ForgetBuiltinPrivileges(kv::Timestamp changed_at) {
  absl::MutexLock lock(&mu_);
  forgotten_at_ = std::max(forgotten_at_, changed_at);
  roles_old_ = true;
  ++builtins_epoch_;
}

bool Catalog::HasRolesLease(kv::Timestamp now) const {
  return now.wall_us() < roles_leased_until_us_.load();
}

bool Catalog::ClaimRolesRefresh(kv::Timestamp now) {
  int64_t last_us = roles_claimed_us_.load();
  return now.wall_us() - last_us >= kRolesLeaseUs / 2 &&
         roles_claimed_us_.compare_exchange_strong(last_us, now.wall_us());
}

Task<void> Catalog::RefreshRoles(kv::Db* db) {
  const int64_t until_us = db->Now().wall_us() + kRolesLeaseUs;
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "roles", .read_only = true});
  // After a failure the lease runs out, and the next claim tries again.
  const SqlResult<RolesPtr> loaded = co_await LoadRoles(txn.get());
  if (loaded.has_value()) {
    absl::MutexLock lock(&mu_);
    roles_leased_until_us_ = std::max(roles_leased_until_us_.load(), until_us);
  }
  co_await txn->Rollback();
}

}  // namespace steno::sql
