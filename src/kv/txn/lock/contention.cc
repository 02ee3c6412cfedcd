#include "kv/txn/lock/contention.h"

#include <algorithm>

namespace steno::txn {

void SiteState::LearnUse(kv::ReserveMode use) {
  highest_use_ = std::max(highest_use_, use);
  use_of_runs_ = std::max(use_of_runs_, use);
  const int runs_needed = highest_use_ > use_of_runs_ ? kRunsToUnlearn : kRunsToLearn;
  if (use < learned_ && ++runs_ < runs_needed) return;
  learned_ = use_of_runs_;
  use_of_runs_ = kv::ReserveMode::kOff;
  runs_ = 0;
}

void SiteState::Learn(const SiteLesson& lesson) {
  if (!lesson.failed || lesson.use >= learned_) LearnUse(lesson.use);
  // If somebody has given up on it, reserving has not helped.
  if (lesson.read_changed && lesson.futile_cost < kGaveUpCost) {
    learned_ = limit_ = kv::ReserveMode::kExclusive;
    highest_use_ = std::max(highest_use_, lesson.use);
    runs_ = 0;
    credit_ = kCredit;
    return;
  }
  if (lesson.had_useful_wait) credit_ = kCredit;
  credit_ -= lesson.futile_cost;
  if (credit_ > 0) return;
  limit_ = mode() == kv::ReserveMode::kExclusive ? kv::ReserveMode::kShared : kv::ReserveMode::kOff;
  credit_ = kCredit;
}

ContendedSites::Advice ContendedSites::Find(uint64_t site, bool from_start) {
  Shard& shard = shards_[site % kShards];
  if (!from_start && !shard.has_late_sites.load(std::memory_order_relaxed)) return {};
  absl::MutexLock lock(&shard.mu);
  const auto it = shard.sites.find(site);
  if (it != shard.sites.end()) return {it->second.mode(), it->second.is_known_to_write()};
  return {from_start ? SiteState().mode() : kv::ReserveMode::kOff};
}

void ContendedSites::Learn(uint64_t site, bool from_start, const SiteLesson& lesson) {
  Shard& shard = shards_[site % kShards];
  const bool may_add = from_start || lesson.read_changed;
  if (!may_add && !shard.has_late_sites.load(std::memory_order_relaxed)) return;
  absl::MutexLock lock(&shard.mu);
  auto it = shard.sites.lower_bound(site);
  if (it == shard.sites.end() || it->first != site) {
    if (!may_add) return;
    // Sites are hashes, so the next one is as good as a random one.
    if (shard.sites.size() >= kSitesMax / kShards) {
      shard.sites.erase(it == shard.sites.end() ? shard.sites.begin() : it);
    }
    it = shard.sites.try_emplace(site).first;
    if (!from_start) shard.has_late_sites = true;
  }
  it->second.Learn(lesson);
}

}  // namespace steno::txn
