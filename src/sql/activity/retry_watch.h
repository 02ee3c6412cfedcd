// RetryWatch: finds the applications that seem not to retry after a serialization failure.
//
// A failure counts as retried if a transaction of the same application and shape follows on this
// node within kRetryWithinUs. A retry may reach another node, so the result is only a suspicion.
#pragma once

#include <atomic>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/types.h"

namespace steno::sql {

// What a retry has in common with the transaction that has failed. Thread-compatible.
class TxnShape {
 public:
  // Call it for reads without a lock.
  void NoteRead(kv::KeyView key);
  void NoteWrite(kv::KeyView key);
  // Whether it has done what `failed` had done when it failed.
  bool Repeats(const TxnShape& failed) const;

 private:
  uint64_t first_read_ = 0;      // a hash; 0: none yet
  uint64_t written_tables_ = 0;  // one bit for each
};

struct Application {
  std::string database;
  std::string role;
  std::string name;

  friend auto operator<=>(const Application&, const Application&) = default;
};

// Returns the statement that makes the database's sessions begin at READ COMMITTED.
std::string ReadCommittedCommand(const std::string& database);

// Thread-safe. It reads no clock.
class RetryWatch {
 public:
  static constexpr int64_t kRetryWithinUs = 10'000'000;

  struct Totals {
    uint64_t failures = 0;
    uint64_t failures_at_commit = 0;
    uint64_t unretried = 0;
  };
  struct Suspect {
    Application application;
    int64_t unretried_last_hour = 0;  // counts up to kFailuresKeptMax
    Totals totals;
  };

  // A client is told 40001. Returns true if the caller has to call Expire until that returns false.
  bool NoteFailure(const Application& application, const TxnShape& shape, bool at_commit,
                   int64_t now_us);
  // If false, NoteTransaction would do nothing.
  bool awaits_retries() const { return awaited_count_.load(std::memory_order_relaxed) > 0; }
  // Returns whether the transaction counts as a retry.
  bool NoteTransaction(const Application& application, const TxnShape& shape);
  // Counts the failures whose time is up, and adds the applications that are due in the log.
  // Returns whether failures are left.
  bool Expire(int64_t now_us, std::vector<Suspect>* to_log);

  Totals totals() const;
  // Returns the applications that have left a failure without a retry in the last hour.
  std::vector<Suspect> Suspects(int64_t now_us) const;

 private:
  static constexpr size_t kAwaitedMax = 256;
  static constexpr size_t kApplicationsMax = 256;
  static constexpr size_t kFailuresKeptMax = 1000;

  struct Awaited {
    Application application;
    TxnShape shape;
    int64_t failed_us = 0;
  };
  struct Record {
    Totals totals;
    std::deque<int64_t> unretried_us;
    int64_t failed_us = 0;
    int64_t next_log_us = INT64_MIN;
  };
  Record& RecordOf(const Application& application) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  static Suspect Describe(const Application& application, const Record& record, int64_t now_us);

  std::atomic<size_t> awaited_count_ = 0;
  mutable absl::Mutex mu_;
  std::deque<Awaited> awaited_ ABSL_GUARDED_BY(mu_);  // oldest first
  std::map<Application, Record> records_ ABSL_GUARDED_BY(mu_);
  Totals totals_ ABSL_GUARDED_BY(mu_);
  bool expires_ ABSL_GUARDED_BY(mu_) = false;  // somebody calls Expire
};

}  // namespace steno::sql
