// PublishedGoals: a gateway's copy of the placement goals of all tablespaces.
//
// The planner publishes them under one key, and their version under another. Each gateway reads the
// version with the cluster settings, and the goals only if it has changed. The copy may be seconds
// old, so it may decide what an operation costs, but never whether it is correct.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/tablespace_records.h"

namespace steno::txn {

kv::Key GoalsKey();
kv::Key GoalsVersionKey();
// Returns an empty string if no tablespace has a goal.
std::string EncodeGoals(const kv::TablespaceRecords& records);
// Takes the result of EncodeGoals. Returns whether it has changed, and was therefore written.
Task<kv::KvResult<bool>> PublishGoals(kv::Db* db, std::string encoded);

// Thread-safe.
class PublishedGoals {
 public:
  // `region`: this node's. `first_user_key`: all keys below it are in range 1.
  PublishedGoals(std::string region, kv::Key first_user_key)
      : region_(std::move(region)), first_user_key_(std::move(first_user_key)) {}

  // Takes the values of both keys. Returns false, and changes nothing, if the goals are corrupt.
  bool Update(std::string version, std::string_view encoded);
  std::string version() const;

  // Whether no tablespace has a goal. The lookups then take no lock.
  bool empty() const { return empty_.load(std::memory_order_relaxed); }
  // With the defaults of pg_default. A tablespace that is not published yet gets another one's.
  kv::PlacementGoal GoalOf(kv::KeyView key) const;
  // The option, or kZone if the tablespace's own `regions` are too few to survive the loss of one.
  kv::Survive SurviveOf(kv::KeyView key) const;
  // Unlike GoalOf, it copies nothing.
  kv::LocalReadMode LocalReadsOf(kv::KeyView key) const;
  // Whether the key's home is this node's region.
  bool IsAtHome(kv::KeyView key) const;

 private:
  // The tablespaces from `first` up to the next run have one goal.
  struct Run {
    kv::TablespaceId first = 0;
    size_t goal = 0;
  };

  const kv::PlacementGoal& Find(kv::KeyView key) const ABSL_SHARED_LOCKS_REQUIRED(mu_);

  const std::string region_;
  const kv::Key first_user_key_;
  std::atomic<bool> empty_ = true;
  mutable absl::Mutex mu_;
  std::string version_ ABSL_GUARDED_BY(mu_);
  std::vector<kv::PlacementGoal> goals_ ABSL_GUARDED_BY(mu_);
  std::vector<Run> runs_ ABSL_GUARDED_BY(mu_);
  kv::PlacementGoal first_range_goal_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::txn
