// The health of the whole keyspace, computed from what the nodes report of their replicas.
// `steno node status`, the console and the metrics differ only in how they collect the reports and
// word the result. Every key is in a range with one state or in an uncovered span. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "health/replica_report.h"
#include "kv/api/access.h"
#include "kv/api/placement_records.h"
#include "kv/api/types.h"
#include "kv/range/descriptor.h"

namespace steno::health {

struct NodeFacts {
  kv::NodeId node;
  bool running = false;
  // Absent if the node runs but has not reported, because it is slow or of an earlier release.
  std::optional<std::vector<ReplicaReport>> replicas = std::nullopt;
  std::string locality = {};
};

// The worst first.
enum class RangeState : uint8_t {
  kNoQuorum,
  kNoLeaseholder,  // although a quorum runs, as during an election
  kUnknown,        // its leaseholder may be a node that has not reported
  kUnderReplicated,
  kTooFewNodes,    // for its num_replicas
  kAddingReplica,  // a follower does not know the new voter yet, and would not ask for its vote
  kHealthy,
};

// "no quorum"
std::string_view NameOf(RangeState state);

struct RangeHealth {
  range::RangeDescriptor descriptor;
  RangeState state = RangeState::kUnknown;
  kv::NodeId leaseholder = {};
  // Without a leaseholder, all running voters count as current.
  uint32_t voters_current = 0;
  uint32_t voters_wanted = 0;
  uint32_t voters_down = 0;  // on nodes that do not run
  // A location, such as "region=r,zone=a", without which this otherwise healthy range has no
  // quorum, although the running nodes allow a placement that survives any of that tier. Or empty.
  // A range whose goal says what to survive has a violation instead.
  std::string critical_location = {};
  // How it differs from the goal in its descriptor.
  std::optional<kv::PlacementViolation> violation = std::nullopt;

  bool is_unavailable() const { return state <= RangeState::kNoLeaseholder; }
  // How many nodes it needs. Range 1 has more replicas only while there are enough nodes.
  uint32_t NodesNeeded() const;
};

struct ClusterHealth {
  std::vector<RangeHealth> ranges;  // by id
  // Keys of which no node has reported a replica.
  std::vector<kv::Span> uncovered;
  // Whether all running nodes have reported. If not, the uncovered keys may be served after all.
  bool complete = false;
  kv::NodeLocations locations;
  std::set<kv::NodeId> running;

  size_t Count(RangeState state) const;
  size_t Count(kv::PlacementViolation::Kind kind) const;
  size_t CountPoorlySpread() const;  // ranges with a critical location
  // In these two, an uncovered span counts as one range.
  size_t CountUnavailable() const;
  size_t CountUnknown() const;
  // Whether the first range, which every statement needs, is known to lack a quorum.
  bool HasLostCatalog() const;
};

// `nodes` are all members of the cluster, running or not. Goals are checked against `records`.
ClusterHealth Assess(const std::vector<NodeFacts>& nodes, kv::NodeRecords records = {});

}  // namespace steno::health
