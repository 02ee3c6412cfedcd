// Which reads reserve (ADR 26). A site is a kind of read; each gateway learns its mode from how
// its transactions end, and from whether waiting for it was of any use.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/reservations.h"

namespace steno::txn {

// What one transaction teaches one of its sites.
struct SiteLesson {
  // kExclusive if it has written the site's index, kShared if only others, and else kOff.
  kv::ReserveMode use = kv::ReserveMode::kOff;
  bool failed = false;        // with 40001, so it may not have come to its writes
  bool read_changed = false;  // and this read was a cause
  bool had_useful_wait = false;
  int futile_cost = 0;
};

// Pure.
class SiteState {
 public:
  static constexpr int kCredit = 16;
  static constexpr int kFutileCost = 1;
  static constexpr int kGaveUpCost = 8;
  // So many runs in a row that need less lower the mode. The second is for a site that has ever
  // needed more.
  static constexpr int kRunsToLearn = 8;
  static constexpr int kRunsToUnlearn = 1000;

  kv::ReserveMode mode() const { return std::min(learned_, limit_); }
  bool is_known_to_write() const { return highest_use_ != kv::ReserveMode::kOff; }
  void Learn(const SiteLesson& lesson);

 private:
  void LearnUse(kv::ReserveMode use);

  kv::ReserveMode learned_ = kv::ReserveMode::kExclusive;
  kv::ReserveMode limit_ = kv::ReserveMode::kExclusive;  // futile waits lower it
  kv::ReserveMode highest_use_ = kv::ReserveMode::kOff;
  kv::ReserveMode use_of_runs_ = kv::ReserveMode::kOff;
  int runs_ = 0;
  int credit_ = kCredit;
};

// Thread-safe.
class ContendedSites {
 public:
  static constexpr size_t kSitesMax = 16'384;

  struct Advice {
    kv::ReserveMode mode = kv::ReserveMode::kOff;
    bool is_known_to_write = false;
  };
  // A site that is not `from_start` is off until one of its transactions fails.
  Advice Find(uint64_t site, bool from_start);
  void Learn(uint64_t site, bool from_start, const SiteLesson& lesson);

 private:
  static constexpr size_t kShards = 64;
  struct Shard {
    absl::Mutex mu;
    std::map<uint64_t, SiteState> sites ABSL_GUARDED_BY(mu);
    // Whether it has a site that is not from_start, so that the others need not lock.
    std::atomic<bool> has_late_sites = false;
  };
  std::array<Shard, kShards> shards_;
};

}  // namespace steno::txn
