// SessionLimit: counts the sessions of a node, and keeps a few extra places for superusers.
//
// A reserved place is taken only once the role is known to be a superuser. Otherwise the clients of
// a reconnect storm would hold them all while they wait for their refusal. Thread-safe.
#pragma once

#include <set>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/metrics.h"

namespace steno::pgwire {

// Sessions beyond the limit that only superusers get. Their files are those of handshakes.
inline constexpr int kSuperuserConnections = 3;

class SessionLimit {
 public:
  // The pointers outlive it.
  SessionLimit(int sessions_max, metrics::Counter* refused, metrics::Registry* registry);

  // Takes an ordinary place, if one is free.
  bool TryAcquire();
  // Returns false if the reserved places are taken, or the role was recently refused one. That
  // saves opening a session only to refuse it.
  bool MayGetReserved(const std::string& user) const;
  bool TryAcquireReserved(const std::string& user, bool is_superuser);
  void Release();

  void CountRefusal() { refused_->Increment(); }
  // Call it often, because a role may become a superuser.
  void ForgetRefused();

 private:
  bool TryAcquireBelow(int limit) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const int sessions_max_;
  metrics::Counter* const refused_;
  metrics::Gauge* const open_;
  mutable absl::Mutex mu_;
  int sessions_ ABSL_GUARDED_BY(mu_) = 0;
  std::set<std::string> refused_users_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::pgwire
