#include "kv/cluster/availability.h"

#include <algorithm>

#include "kv/api/keys.h"

namespace steno::cluster {

// Which voter of a joint configuration is new is not known here, so the old half is taken to lack a
// running one.
bool HasQuorum(const range::RangeDescriptor& descriptor, const std::set<kv::NodeId>& running) {
  int voters = 0;
  int live = 0;
  int outgoing_lost = 0;
  for (const range::ReplicaDescriptor& replica : descriptor.replicas) {
    voters += replica.is_voter() ? 1 : 0;
    live += replica.is_voter() && running.contains(replica.node) ? 1 : 0;
    outgoing_lost += replica.outgoing && !running.contains(replica.node) ? 1 : 0;
  }
  return 2 * (live - outgoing_lost) > voters;
}

std::vector<kv::Span> UncoveredSpans(std::vector<kv::Span> spans) {
  std::ranges::sort(spans, {}, &kv::Span::start);
  std::vector<kv::Span> gaps;
  kv::Key next = kv::keys::kGlobalMin;
  for (const kv::Span& span : spans) {
    if (next < span.start) gaps.push_back({next, span.start});
    next = std::max(next, span.end);
  }
  if (next < kv::keys::kGlobalMax) gaps.push_back({next, kv::keys::kGlobalMax});
  return gaps;
}

}  // namespace steno::cluster
