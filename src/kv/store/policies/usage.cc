#include "kv/store/policies/usage.h"

namespace steno::store {
namespace {

constexpr int64_t kUsageKeptNs = 300'000'000'000;
// The requests of a range are halved so often, but only while enough remain to judge by.
constexpr int64_t kUsageHalvedNs = 60'000'000'000;
constexpr uint64_t kRequestsToHalve = 512;
// Less than it takes for a lease to follow (kv/cluster/leader_spread.cc).
constexpr uint64_t kSentToCount = 16;
constexpr int64_t kSentToCountNs = 30'000'000'000;

}  // namespace

void Usage::Commits::Add(int64_t now_ns) {
  if (count++ == 0) first_ns = now_ns;
  last_ns = now_ns;
}

void Usage::NoteCommit(kv::RangeId range, kv::NodeId gateway, int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  Led& led = led_[range];
  if (led.commits.count == 0) led.halved_ns = now_ns;
  led.commits.Add(now_ns);
  ++led.requests[gateway];
  if (now_ns - led.halved_ns < kUsageHalvedNs) return;
  led.halved_ns = now_ns;
  uint64_t all = 0;
  for (const auto& [node, count] : led.requests) all += count;
  if (all < kRequestsToHalve) return;
  for (auto& [node, count] : led.requests) count /= 2;
  std::erase_if(led.requests, [](const auto& from) { return from.second == 0; });
}

void Usage::NoteReads(kv::RangeId range, kv::NodeId gateway, uint64_t count) {
  absl::MutexLock lock(&mu_);
  if (const auto led = led_.find(range); led != led_.end()) led->second.requests[gateway] += count;
}

void Usage::NoteSent(kv::RangeId range, int64_t now_ns) {
  absl::MutexLock lock(&mu_);
  sent_[range].Add(now_ns);
}

void Usage::Forget(kv::RangeId range) {
  absl::MutexLock lock(&mu_);
  led_.erase(range);
}

void Usage::Expire(int64_t now_ns) {
  const auto has_ceased = [now_ns](const Commits& commits) {
    return now_ns - commits.last_ns > kUsageKeptNs;
  };
  absl::MutexLock lock(&mu_);
  std::erase_if(led_, [&](const auto& led) { return has_ceased(led.second.commits); });
  std::erase_if(sent_, [&](const auto& sent) { return has_ceased(sent.second); });
}

cluster::Use Usage::Of(kv::RangeId range) const {
  absl::MutexLock lock(&mu_);
  cluster::Use use;
  if (const auto led = led_.find(range); led != led_.end()) {
    use.requests = led->second.requests;
    use.commits = led->second.commits.count;
    use.lasted_ns = led->second.commits.last_ns - led->second.commits.first_ns;
  }
  if (const auto sent = sent_.find(range); sent != sent_.end()) {
    const auto& [count, first_ns, last_ns] = sent->second;
    use.was_used_from_here = count >= kSentToCount && last_ns - first_ns >= kSentToCountNs;
  }
  return use;
}

}  // namespace steno::store
