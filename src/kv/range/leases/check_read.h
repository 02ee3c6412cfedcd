// CheckRead: the one place that decides whether a replica may serve. Every request path calls it,
// writes included, since they read too. lease.h explains why these conditions are enough. The
// reads that need no lease are in follower_reads.h.
#pragma once

#include <optional>

#include "kv/range/replica_parts.h"

namespace steno::range {

// The node to ask instead of this replica: the leader, or the replica that it is handing over to.
// Invalid if that is this replica or unknown.
kv::NodeId LeaderNode(const ReplicaParts& parts);

// Returns why the replica may not serve at `ts` now, if it may not. For a caller that has checked
// its keys.
std::optional<kv::Refusal> CheckRead(const ReplicaParts& parts, kv::Timestamp ts);
// Also checks that the range holds all keys of the request.
std::optional<kv::Refusal> CheckRead(const ReplicaParts& parts, const kv::BatchRequest& request);

}  // namespace steno::range
