// Which parts of the keyspace cannot be served. health/health.h and the recovery of a lost majority
// judge by this. Pure.
#pragma once

#include <set>
#include <vector>

#include "kv/range/descriptor.h"

namespace steno::cluster {

// Whether a majority of the range's voters is on `running` nodes. In a joint configuration this
// must hold for both halves.
bool HasQuorum(const range::RangeDescriptor& descriptor, const std::set<kv::NodeId>& running);

// Returns the parts of the keyspace that none of the spans covers, in order.
std::vector<kv::Span> UncoveredSpans(std::vector<kv::Span> spans);

}  // namespace steno::cluster
