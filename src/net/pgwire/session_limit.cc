#include "net/pgwire/session_limit.h"

namespace steno::pgwire {

SessionLimit::SessionLimit(int sessions_max, metrics::Counter* refused, metrics::Registry* registry)
    : sessions_max_(sessions_max),
      refused_(refused),
      open_(registry->AddGauge("steno_sql_connections", "Open SQL sessions.")) {
  registry->AddGauge("steno_sql_connections_max", "The limit on SQL sessions.")->Set(sessions_max);
}

bool SessionLimit::TryAcquireBelow(int limit) {
  if (sessions_ >= limit) return false;
  open_->Set(++sessions_);
  return true;
}

bool SessionLimit::TryAcquire() {
  absl::MutexLock lock(&mu_);
  return TryAcquireBelow(sessions_max_);
}

bool SessionLimit::MayGetReserved(const std::string& user) const {
  absl::MutexLock lock(&mu_);
  return sessions_ < sessions_max_ + kSuperuserConnections && !refused_users_.contains(user);
}

bool SessionLimit::TryAcquireReserved(const std::string& user, bool is_superuser) {
  absl::MutexLock lock(&mu_);
  if (!is_superuser) refused_users_.insert(user);
  return TryAcquireBelow(sessions_max_ + (is_superuser ? kSuperuserConnections : 0));
}

void SessionLimit::Release() {
  absl::MutexLock lock(&mu_);
  open_->Set(--sessions_);
}

void SessionLimit::ForgetRefused() {
  absl::MutexLock lock(&mu_);
  refused_users_.clear();
}

}  // namespace steno::pgwire
