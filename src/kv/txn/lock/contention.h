// Which statements reserve what they read (ADR 20).
//
// A site is one statement's reads of one index. Each transaction lists its sites in ReadSites, and
// tells its gateway's ContendedSites which of them have made it fail, or were worth waiting at.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/inlined_vector.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/types.h"
#include "runtime/clock.h"

namespace steno::txn {

// A site reserves while it has credit. Failures and useful waits earn credit, and each reservation
// spends one, so reserving stops soon after the contention. Thread-safe.
class ContendedSites {
 public:
  static constexpr int64_t kCreditPerFailure = 50;
  static constexpr int64_t kCreditPerWait = 20;
  static constexpr int64_t kCreditMax = 200;
  // Credit expires so long after it was last earned.
  static constexpr int64_t kMemoryNs = 60'000'000'000;

  explicit ContendedSites(const Clock* clock) : clock_(clock) {}

  bool Has(uint64_t site) { return Spend(site, 0); }
  // Returns false if the site has no credit.
  bool Spend(uint64_t site, int64_t credit);
  void Earn(uint64_t site, int64_t credit);

 private:
  static constexpr size_t kSitesMax = 1024;
  struct Account {
    int64_t credit = 0;
    int64_t earned_ns = 0;
  };
  void DropSpent(int64_t now_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const Clock* const clock_;
  // One bit for each site in accounts_, so that other sites need not lock.
  std::atomic<uint64_t> filter_ = 0;
  absl::Mutex mu_;
  std::map<uint64_t, Account> accounts_ ABSL_GUARDED_BY(mu_);
};

// Thread-compatible.
class ReadSites {
 public:
  // `contended` outlives it.
  explicit ReadSites(ContendedSites* contended) : contended_(*contended) {}

  // See kv::Txn::NameStatement.
  void BeginStatement(uint64_t fingerprint, int64_t patience_us);
  int64_t patience_us() const { return patience_us_; }

  // The statement reads `key`'s index without a lock. Returns whether that site is contended.
  bool NoteRead(kv::KeyView key);
  // The transaction writes or locks the key.
  void NoteWrite(kv::KeyView key);
  // The statement uses NOWAIT or SKIP LOCKED, so it must never learn to wait.
  void NoteImpatient();

  // Returns whether to reserve these spans of one index. If so, they count as reserved.
  bool TakeReservation(std::span<const kv::Span> spans);
  // Counts the time that it took. `saw_write`: see kv::ReserveRequest.
  void NoteWait(kv::KeyView key, int64_t waited_us, bool saw_write);
  // What it has read of `key` has changed. If it fails, that counts too, whichever key is reported.
  void NoteChanged(kv::KeyView key);

  // The transaction has failed because `key` has changed.
  void OnConflict(kv::KeyView key);
  // It has committed writes. The waits of those that only read have prevented nothing.
  void OnCommitted();

 private:
  static constexpr size_t kReadsMax = 64;
  static constexpr size_t kReservedMax = 16;
  struct Read {
    uint64_t statement = 0;
    uint64_t index = 0;
    bool saw_write = false;      // while it waited
    uint64_t changed_table = 0;  // its table's bit, if what it has read may have changed
    uint64_t site() const { return statement ^ index; }
  };
  Read* Find(uint64_t index);

  ContendedSites& contended_;
  uint64_t statement_ = 0;
  int64_t patience_us_ = 0;
  absl::InlinedVector<Read, 4> reads_;
  uint64_t written_tables_ = 0;  // one bit for each
  std::vector<kv::Span> reserved_;
};

}  // namespace steno::txn
