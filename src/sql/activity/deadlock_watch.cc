#include "sql/activity/deadlock_watch.h"

#include <utility>
#include <vector>

#include "sql/activity/cluster_view.h"
#include "sql/activity/wait_graph.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

constexpr int64_t kDeadlockLookEveryNs = 1'000'000'000;
// Lets a lock that is being granted or released arrive before the second look.
constexpr int64_t kDeadlockConfirmAfterNs = 100'000'000;

// A silent node can only hide waits, and a later look finds them.
Task<WaitGraph> LookAtWaits(ClusterView* cluster) {
  std::vector<uint32_t> silent;
  ClusterView::Question question{.topics = kSessionsTopic};
  const ServerView view = co_await cluster->Look(std::move(question), &silent);
  co_return WaitGraphOf(view);
}

}  // namespace

void DeadlockWatch::Begin(int32_t process) {
  {
    absl::MutexLock lock(&mu_);
    waits_[process] = {.number = ++last_number_};
    if (std::exchange(watching_, true)) return;
  }
  scope_->Spawn(executor_, WatchWhileWaiting());
}

void DeadlockWatch::End(int32_t process) {
  absl::MutexLock lock(&mu_);
  waits_.erase(process);
}

SqlStatus DeadlockWatch::Check(int32_t process) const {
  absl::MutexLock lock(&mu_);
  const auto wait = waits_.find(process);
  if (wait == waits_.end() || !wait->second.cycle.has_value()) return {};
  return errors::DeadlockDetected(*wait->second.cycle);
}

bool DeadlockWatch::IsWaiting(int32_t process, uint64_t last) const {
  const auto wait = waits_.find(process);
  return wait != waits_.end() && wait->second.number <= last;
}

Task<void> DeadlockWatch::WatchWhileWaiting() {
  for (;;) {
    uint64_t last = 0;
    {
      absl::MutexLock lock(&mu_);
      watching_ = !waits_.empty();
      if (!watching_) co_return;
      last = last_number_;
    }
    co_await Sleep(kDeadlockLookEveryNs);
    bool has_lasted = false;
    {
      absl::MutexLock lock(&mu_);
      for (const auto& [process, wait] : waits_) has_lasted = has_lasted || wait.number <= last;
    }
    if (has_lasted) co_await FindVictims(last);
  }
}

Task<void> DeadlockWatch::FindVictims(uint64_t last) {
  const WaitGraph first = co_await LookAtWaits(cluster_);
  const std::map<int32_t, std::string> suspects = DeadlockVictims(first);
  {
    absl::MutexLock lock(&mu_);
    bool is_here = false;
    for (const auto& [process, cycle] : suspects) is_here = is_here || IsWaiting(process, last);
    if (!is_here) co_return;
  }
  co_await Sleep(kDeadlockConfirmAfterNs);
  const WaitGraph second = co_await LookAtWaits(cluster_);
  const std::map<int32_t, std::string> victims = DeadlockVictims(CommonWaits(first, second));
  absl::MutexLock lock(&mu_);
  for (const auto& [process, cycle] : victims) {
    if (IsWaiting(process, last)) waits_.at(process).cycle = cycle;
  }
}

}  // namespace steno::sql
