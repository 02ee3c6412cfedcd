#include "kv/store/policies/gateway_tracker.h"

#include <utility>

namespace steno::store {
namespace {

constexpr int64_t kGatewayWindowNs = 10'000'000'000;
// Clients that pause come back, and for their first seconds a range would be led elsewhere.
constexpr int64_t kUseKeptNs = 300'000'000'000;
// Fewer samples in a window tell little of who uses the range.
constexpr uint32_t kSignificant = 10;
// The requests of a range are halved so often, but only while enough remain to judge by.
constexpr int64_t kUseHalvedNs = 60'000'000'000;
constexpr uint64_t kRequestsToHalve = 512;
// Less than it takes for a lease to follow (kv/cluster/leader_spread.cc).
constexpr uint64_t kSentToCount = 16;
constexpr int64_t kSentToCountNs = 30'000'000'000;

// Nine of ten.
bool IsNearlyAll(uint64_t part, uint64_t all) {
  return 10 * part >= 9 * all;
}

}  // namespace

void GatewayTracker::Commits::Add(int64_t now_ns) {
  if (count++ == 0) first_ns = now_ns;
  last_ns = now_ns;
}

void GatewayTracker::NoteSample(kv::RangeId range, kv::NodeId gateway, bool writes) {
  Led& led = led_[range];
  ++led.window.all;
  ++led.window.from[gateway];
  if (writes) {
    ++led.window.writes;
  } else if (led.commits.count > 0) {
    led.requests[gateway] += sampled_of_;
  }
}

void GatewayTracker::NoteCommit(kv::RangeId range, kv::NodeId gateway, int64_t now_ns) {
  Led& led = led_[range];
  if (led.commits.count == 0) led.halved_ns = now_ns;
  led.commits.Add(now_ns);
  ++led.requests[gateway];
  if (now_ns - led.halved_ns < kUseHalvedNs) return;
  led.halved_ns = now_ns;
  uint64_t all = 0;
  for (const auto& [node, count] : led.requests) all += count;
  if (all < kRequestsToHalve) return;
  for (auto& [node, count] : led.requests) count /= 2;
  std::erase_if(led.requests, [](const auto& from) { return from.second == 0; });
}

void GatewayTracker::Tick(kv::RangeId range, int64_t now_ns) {
  Led& led = led_[range];
  const bool pauses = led.window.all < kSignificant && led.window_before.all >= kSignificant;
  if (now_ns - led.window_began_ns < (pauses ? kUseKeptNs : kGatewayWindowNs)) return;
  led.window_began_ns = now_ns;
  led.window_before = std::exchange(led.window, {});
}

void GatewayTracker::Expire(int64_t now_ns) {
  const auto has_ceased = [now_ns](const Commits& commits) {
    return now_ns - commits.last_ns > kUseKeptNs;
  };
  for (auto& [range, led] : led_) {
    if (led.commits.count == 0 || !has_ceased(led.commits)) continue;
    led.commits = {};
    led.requests.clear();
  }
  std::erase_if(sent_, [&](const auto& sent) { return has_ceased(sent.second); });
}

std::optional<cluster::Gateway> GatewayTracker::MainGateway(kv::RangeId range,
                                                            uint32_t least) const {
  const auto led = led_.find(range);
  if (led == led_.end()) return std::nullopt;
  const Samples& now = led->second.window;
  const Samples& before = led->second.window_before;
  std::map<kv::NodeId, uint32_t> from = now.from;
  for (const auto& [node, count] : before.from) from[node] += count;
  const uint64_t all = now.all + before.all;
  const uint64_t reads = all - now.writes - before.writes;
  for (const auto& [node, count] : from) {
    if (count < least || !IsNearlyAll(count, all)) continue;
    return cluster::Gateway{.node = node, .writes = !IsNearlyAll(reads, all)};
  }
  return std::nullopt;
}

cluster::Use GatewayTracker::UseOf(kv::RangeId range) const {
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
