#include "kv/txn/lock/gap_locks.h"

#include <algorithm>

namespace steno::txn {
namespace {

// Beyond this the gateway starts learning again, which also forgets dropped indexes.
constexpr size_t kIndexesWithRunsMax = 4096;
// A recall costs another transaction a round trip, but a wasted gap costs only a seek.
constexpr uint32_t kInsertsAfterRecallMin = 8;
constexpr uint32_t kInsertsAfterFailureMax = 1024;

}  // namespace

void GapLocks::NoteRun(kv::KeyView index, uint32_t prefix) {
  const absl::MutexLock lock(&mu_);
  if (indexes_.size() > kIndexesWithRunsMax) indexes_.clear();
  indexes_[kv::Key(index)].prefix = prefix;
}

std::optional<uint32_t> GapLocks::TryAdd(const kv::GapId& id, kv::KeyView index) {
  const absl::MutexLock lock(&mu_);
  const auto known = indexes_.find(index);
  if (known == indexes_.end()) return std::nullopt;
  if (known->second.to_pass > 0) {
    --known->second.to_pass;
    return std::nullopt;
  }
  gaps_.emplace(id, Gap{kv::Key(index), clock_->MonotonicNs() + kv::kGapUseNs});
  return known->second.prefix;
}

bool GapLocks::TryUse(const kv::GapId& id, const kv::Key& key) {
  const absl::MutexLock lock(&mu_);
  Gap& gap = gaps_.at(id);
  if (gap.is_recalled || gap.used.size() >= keys_max_ || clock_->MonotonicNs() > gap.until_ns) {
    return false;
  }
  gap.used.push_back(key);
  return true;
}

std::vector<kv::Key> GapLocks::Recall(const kv::GapId& id) {
  const absl::MutexLock lock(&mu_);
  const auto found = gaps_.find(id);
  if (found == gaps_.end()) return {};
  Gap& gap = found->second;
  if (!gap.is_recalled) {
    // The range recalls an old gap even if nobody waits.
    const Outcome if_old = gap.used.empty() ? Outcome::kWasted : Outcome::kUsed;
    Learn(gap, clock_->MonotonicNs() > gap.until_ns ? if_old : Outcome::kDelayedOthers);
  }
  gap.is_recalled = true;
  return gap.used;
}

void GapLocks::OnRefused(const kv::GapId& id) {
  const absl::MutexLock lock(&mu_);
  Learn(gaps_.at(id), Outcome::kWasted);
  gaps_.erase(id);
}

void GapLocks::Forget(const kv::TxnId& txn) {
  const absl::MutexLock lock(&mu_);
  auto it = gaps_.lower_bound({txn, 0});
  for (; it != gaps_.end() && it->first.txn == txn; it = gaps_.erase(it)) {
    const Gap& gap = it->second;
    if (!gap.is_recalled) Learn(gap, gap.used.empty() ? Outcome::kWasted : Outcome::kUsed);
  }
}

void GapLocks::Learn(const Gap& gap, Outcome outcome) {
  const auto found = indexes_.find(gap.index);
  if (found == indexes_.end()) return;
  Index& index = found->second;
  switch (outcome) {
    case Outcome::kUsed:
      index.backoff /= 2;
      return;
    case Outcome::kWasted:
      index.to_pass = std::max(index.to_pass, index.backoff);
      index.backoff = std::min(index.backoff + 1, kInsertsAfterFailureMax);
      return;
    case Outcome::kDelayedOthers:
      index.backoff =
          std::clamp(2 * index.backoff, kInsertsAfterRecallMin, kInsertsAfterFailureMax);
      index.to_pass = index.backoff;
      return;
  }
}

}  // namespace steno::txn
