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

bool Catalog::ClaimRolesRefresh(int64_t now_micros) {
  constexpr int64_t kIntervalMicros = 5'000'000;
  int64_t due = next_refresh_micros_.load();
  // The second condition holds after the clock has been set back.
  const bool is_due = now_micros >= due || due - now_micros > 2 * kIntervalMicros;
  return is_due && next_refresh_micros_.compare_exchange_strong(due, now_micros + kIntervalMicros);
}

Task<void> Catalog::RefreshRoles(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "roles", .read_only = true});
  // Nobody waits for the result, and a failure is retried with the next claim.
  (void)co_await LoadRoles(txn.get());
  co_await txn->Rollback();
}

}  // namespace steno::sql
