// KeySource: keeps the keys of one file or URL up to date, on a thread of its own, so that a slow
// issuer delays no other. Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "auth/rules/hba_file.h"
#include "login/key_cache.h"
#include "runtime/asio_executor.h"
#include "runtime/clock.h"
#include "runtime/task.h"

namespace steno::login {

class KeySource {
 public:
  // `clock` outlives it.
  KeySource(auth::KeyLocation location, const Clock* clock);
  ~KeySource();

  // Returns the identity in the token. If its key is unknown, may wait for one read of the keys.
  Task<absl::StatusOr<std::string>> Verify(std::string token, const auth::TokenDemands* demands);
  // Returns whether the last read has failed, or found no usable key.
  bool IsFailing() ABSL_LOCKS_EXCLUDED(mu_);

 private:
  absl::StatusOr<std::string> VerifyNow(const std::string& token, const auth::TokenDemands& demands)
      ABSL_LOCKS_EXCLUDED(mu_);
  // The result is set when the keys are as new as they will get.
  Promise<bool> RequestRead() ABSL_LOCKS_EXCLUDED(mu_);
  // Returns false when the source stops.
  bool WaitUntilDue() ABSL_LOCKS_EXCLUDED(mu_);
  absl::StatusOr<auth::KeySet> ReadKeys() const;
  void Refresh() ABSL_LOCKS_EXCLUDED(mu_);

  const auth::KeyLocation location_;
  const Clock& clock_;
  std::atomic<bool> stopped_ = false;
  absl::Mutex mu_;
  absl::CondVar wake_;
  KeyCache cache_ ABSL_GUARDED_BY(mu_);
  std::string error_ ABSL_GUARDED_BY(mu_);  // of the last read
  std::vector<Promise<bool>> waiters_ ABSL_GUARDED_BY(mu_);
  BlockingThread thread_;  // the last member: it uses the others
};

}  // namespace steno::login
