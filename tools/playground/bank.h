// The demo's bank: its sample data, clients that move money, and an auditor that checks the total.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <thread>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "playground/local_cluster.h"

namespace steno::playground {

// Thread-safe.
class Bank {
 public:
  // `cluster` outlives it.
  explicit Bank(const LocalCluster* cluster) : cluster_(cluster) {}
  ~Bank();

  // Creates the tables, and starts the clients and the auditor. Once. With `split`, the accounts
  // get several ranges.
  absl::Status Open(bool split);
  void SetLoad(bool on) { loaded_ = on; }
  // For example "3 of 3 nodes up | 90 transfers/s | total 1019200.37, unchanged in 12 checks".
  std::string Summary() const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  void Transfer(size_t number);
  void Audit() ABSL_LOCKS_EXCLUDED(mu_);

  const LocalCluster* const cluster_;
  std::atomic<bool> loaded_ = false;
  std::atomic<bool> closing_ = false;
  std::atomic<int64_t> transfers_ = 0;
  mutable absl::Mutex mu_;
  std::string first_total_ ABSL_GUARDED_BY(mu_);
  std::string total_ ABSL_GUARDED_BY(mu_);  // empty: the last check failed
  int64_t checks_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t differences_ ABSL_GUARDED_BY(mu_) = 0;
  double rate_ ABSL_GUARDED_BY(mu_) = 0;
  std::vector<std::thread> threads_;
};

}  // namespace steno::playground
