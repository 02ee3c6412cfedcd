#include "kv/cluster/availability.h"

#include <algorithm>

#include "kv/api/keys.h"

namespace steno::cluster {

bool HasQuorum(const range::RangeDescriptor& descriptor, const std::set<kv::NodeId>& running) {
  // Running minus lost voters, in each half of a joint configuration.
  int old_margin = 0;
  int new_margin = 0;
  int outgoing = 0;
  for (const range::ReplicaDescriptor& replica : descriptor.replicas) {
    if (replica.learner) continue;
    const int vote = running.contains(replica.node) ? 1 : -1;
    old_margin += replica.incoming ? 0 : vote;
    new_margin += replica.outgoing ? 0 : vote;
    outgoing += replica.outgoing ? 1 : 0;
  }
  // The voter that replaces a single one is not marked, so it is taken to be a running one.
  if (outgoing == 1) --old_margin;
  return old_margin > 0 && new_margin > 0;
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
