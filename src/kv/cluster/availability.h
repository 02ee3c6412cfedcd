// Which parts of the keyspace cannot be served. `steno node status`, the planner's metric and each
// store's own count all judge by this. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "kv/range/descriptor.h"

namespace steno::cluster {

// Whether a majority of the range's voters is on `running` nodes. In a joint configuration this
// must hold for both halves.
bool HasQuorum(const range::RangeDescriptor& descriptor, const std::set<kv::NodeId>& running);

// Returns the parts of the keyspace that none of the spans covers, in order.
std::vector<kv::Span> UncoveredSpans(std::vector<kv::Span> spans);

// Counts the ranges without a quorum. A span of which nothing is known counts as one.
uint32_t CountUnavailable(const std::vector<const range::RangeDescriptor*>& ranges,
                          const std::set<kv::NodeId>& running);

}  // namespace steno::cluster
