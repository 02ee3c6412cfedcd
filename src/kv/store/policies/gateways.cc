#include "kv/store/policies/gateways.h"

#include <utility>

namespace steno::store {
namespace {

constexpr int64_t kGatewayWindowNs = 10'000'000'000;
// Clients that pause come back, and for their first seconds a range would be led elsewhere.
constexpr int64_t kPauseNs = 300'000'000'000;
// Fewer requests in a window tell little of who uses the range.
constexpr uint32_t kSignificant = 10;

// Nine of ten.
bool IsNearlyAll(uint64_t part, uint64_t all) {
  return 10 * part >= 9 * all;
}

}  // namespace

void Gateways::Note(kv::RangeId range, kv::NodeId from, bool writes) {
  Counts& counts = ranges_[range].now;
  ++counts.all;
  ++counts.from[from];
  if (writes) ++counts.writes;
}

void Gateways::Tick(kv::RangeId range, int64_t now_ns) {
  Range& counted = ranges_[range];
  const bool pauses = counted.now.all < kSignificant && counted.before.all >= kSignificant;
  if (now_ns - counted.began_ns < (pauses ? kPauseNs : kGatewayWindowNs)) return;
  counted.began_ns = now_ns;
  counted.before = std::exchange(counted.now, {});
}

std::optional<cluster::Gateway> Gateways::Main(kv::RangeId range, uint32_t least) const {
  const auto it = ranges_.find(range);
  if (it == ranges_.end()) return std::nullopt;
  const auto& [began_ns, now, before] = it->second;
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

}  // namespace steno::store
