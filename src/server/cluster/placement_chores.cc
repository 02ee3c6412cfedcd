#include "server/cluster/placement_chores.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "server/cluster/dropped_tablespaces.h"

namespace steno::server {
namespace {

constexpr int kSplittingRangesMax = 8;
constexpr int64_t kSplitPauseNs = 500'000'000;
constexpr int kSplitDoublingsMax = 6;
constexpr int64_t kForgetPauseNs = 5'000'000'000;

// If this fails, the next read of the policy finds the records again.
Task<void> DeleteObsoleteBoundaries(kv::Db* db, kv::BoundaryRecords obsolete) {
  static_cast<void>(co_await kv::DeleteBoundaryRecords(db, std::move(obsolete)));
}

}  // namespace

bool PlacementChores::Start(Executor* executor, PlacementPolicy::Chores chores) {
  if (!chores.obsolete.empty()) {
    tasks_.Spawn(executor, DeleteObsoleteBoundaries(db_, std::move(chores.obsolete)));
  }
  const int64_t now_ns = clock_->MonotonicNs();
  absl::MutexLock lock(&mu_);
  // Each orphan that is left has yet to be looked at, or had rows.
  std::erase_if(empty_orphans_, [&](kv::TablespaceId id) { return chores.orphans.erase(id) == 0; });
  if ((!chores.dropped.empty() || !chores.orphans.empty()) && now_ns >= forget_at_ns_) {
    forget_at_ns_ = INT64_MAX;
    tasks_.Spawn(executor, Forget(std::move(chores.dropped), std::move(chores.orphans)));
  }
  std::erase_if(ranges_, [&chores](const auto& entry) {
    return !entry.second.running && !chores.splits.contains(entry.first);
  });
  for (auto& [range, keys] : chores.splits) {
    Splitting& state = ranges_[range];
    if (state.running || now_ns < state.retry_ns || running_ == kSplittingRangesMax) continue;
    state.running = true;
    ++running_;
    tasks_.Spawn(executor, Split(range, std::move(keys)));
  }
  return running_ > 0;
}

std::set<kv::TablespaceId> PlacementChores::empty_orphans() const {
  absl::MutexLock lock(&mu_);
  return empty_orphans_;
}

Task<void> PlacementChores::Forget(std::vector<kv::TablespaceId> dropped,
                                   std::set<kv::TablespaceId> orphans) {
  co_await ForgetClearedTablespaces(db_, std::move(dropped));
  std::set<kv::TablespaceId> empty = co_await FindClearedTablespaces(db_, std::move(orphans));
  absl::MutexLock lock(&mu_);
  empty_orphans_.merge(empty);
  forget_at_ns_ = clock_->MonotonicNs() + kForgetPauseNs;
}

Task<void> PlacementChores::Split(kv::RangeId range, std::vector<kv::Key> keys) {
  bool failed = false;
  for (kv::Key& key : keys) {
    const auto split = co_await kv::SplitForNow(db_, std::move(key));
    if (split.has_value()) continue;
    LOG_WARN("planner: a range was not split range={} reason={}", range.value(),
             split.error().message);
    failed = true;
    break;
  }
  absl::MutexLock lock(&mu_);
  --running_;
  Splitting& state = ranges_[range];
  state.running = false;
  if (failed) {
    state.retry_ns =
        clock_->MonotonicNs() + (kSplitPauseNs << std::min(state.failures++, kSplitDoublingsMax));
  } else {
    state = {};
  }
}

}  // namespace steno::server
