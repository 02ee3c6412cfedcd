#include "kv/store/range_status.h"

#include <algorithm>
#include <set>

#include "kv/cluster/recovery.h"
#include "kv/store/store_options.h"

namespace steno::store {
namespace {

// Entries that an up-to-date voter may lack, because they are in flight while clients write.
constexpr uint64_t kCurrentLagMax = 1024;
// This long after its start, a replica has heard from its leader if it has one.
constexpr int64_t kLeaderSpeaksNs = 10'000'000'000;

// Learners count: after a restart, the promotion of one may not be applied here yet.
bool HasUnreachableReplica(const range::RangeDescriptor& descriptor,
                           const std::map<kv::NodeId, PeerStatus>& peers) {
  return std::ranges::any_of(descriptor.replicas, [&peers](const auto& replica) {
    const auto peer = peers.find(replica.node);
    return !replica.non_voter && peer != peers.end() && !peer->second.alive;
  });
}

// REQUIRES: view.leads. `nodes`: how many nodes could hold a replica.
cluster::VoterCount VotersOf(const range::RangeView& view, const ClusterView& cluster,
                             size_t nodes) {
  std::set<raft::ReplicaId> current = {view.id};
  for (const range::FollowerView& follower : view.followers) {
    const bool is_behind =
        follower.stuck || follower.lags || !follower.IsNear(view.commit, kCurrentLagMax);
    if (follower.IsLive(cluster.now_ns) && !is_behind) current.insert(follower.id);
  }
  return cluster::CountCurrentVoters(*view.descriptor, current, nodes);
}

// A cluster that began small needs no more replicas than it has nodes. One that has lost its
// nodes does.
cluster::VoterCount VotersOf(const range::RangeView& view, const ClusterView& cluster) {
  const size_t needed = cluster::WasRecovered(*view.descriptor) ? cluster::kReplicationFactor : 1;
  return VotersOf(view, cluster, std::max(cluster.peers.size() + 1, needed));
}

// REQUIRES: view.leads.
size_t AllowedNodes(const range::RangeView& view, const ClusterView& cluster) {
  const auto is_allowed = [&view](const auto& peer) {
    return view.descriptor->goal.Allows(peer.second.region);
  };
  return 1 + static_cast<size_t>(std::ranges::count_if(cluster.peers, is_allowed));
}

bool LagsBehind(const range::RangeView& view, const ClusterView& cluster, bool led_elsewhere) {
  if (view.applied + kCurrentLagMax < view.commit) return true;
  if (view.leads) return false;
  const auto leader = cluster.peers.find(view.leader_node);
  if (leader != cluster.peers.end() && leader->second.alive) return false;
  // Until the leader has spoken, the replica cannot know what it lacks. One that was replaced while
  // its node was away would wait forever.
  return !led_elsewhere || cluster.now_ns - cluster.started_ns < kLeaderSpeaksNs;
}

}  // namespace

RangeStatus StatusOf(const range::RangeView& view, const ClusterView& cluster) {
  RangeStatus status;
  status.range = view.range;
  status.descriptor = *view.descriptor;
  status.voters = cluster::CountVoters(status.descriptor);
  status.leader = view.leads;
  status.term = view.term;
  status.commit = view.commit;
  status.applied = view.applied;
  status.last_index = view.last_index;
  status.leader_node = view.leads ? cluster.self : view.leader_node;
  if (view.leads) {
    const cluster::VoterCount voters = VotersOf(view, cluster);
    status.voters_current = voters.current;
    status.voters_wanted = voters.wanted;
  }
  return status;
}

RangeCounts Summarize(std::span<const range::RangeView> views, const ClusterView& cluster,
                      NodeState* state) {
  const bool led_elsewhere = std::ranges::any_of(cluster.peers, [](const auto& peer) {
    return peer.second.alive && peer.second.state.has_leader;
  });
  RangeCounts counts;
  bool all_led = true;
  std::optional<bool> first_led;
  for (const range::RangeView& view : views) {
    if (!view.initialized()) continue;
    ++counts.replicas;
    if (view.leads) {
      ++counts.led;
      const uint32_t missing = VotersOf(view, cluster).missing();
      counts.voters_missing += missing;
      // Readiness must not wait for nodes that have yet to join.
      if (missing > 0 && VotersOf(view, cluster, AllowedNodes(view, cluster)).missing() > 0) {
        state->recovering = true;
      }
    }
    // A follower says so too: a peer may hear from it before it hears from the leader.
    if (view.knows_leader && HasUnreachableReplica(*view.descriptor, cluster.peers)) {
      state->recovering = true;
    }
    const bool led = view.leads ? view.has_lease : view.knows_leader;
    all_led = all_led && led;
    if (view.range == kFirstRange) first_led = led;
    if (view.range == kFirstRange) counts.leads_first = view.leads && led;
    counts.behind += LagsBehind(view, cluster, led_elsewhere) ? 1 : 0;
  }
  state->leads.ranges = counts.led;
  state->has_replica = counts.replicas > 0;
  // Every statement needs the first range. Others may be starting at any time.
  state->has_leader = state->has_replica && first_led.value_or(all_led);
  return counts;
}

std::vector<kv::NodeId> NodesOfLedRanges(std::span<const range::RangeView> views) {
  std::vector<kv::NodeId> nodes;
  for (const range::RangeView& view : views) {
    if (!view.knows_leader) continue;
    for (const range::ReplicaDescriptor& member : view.descriptor->replicas) {
      if (std::ranges::find(nodes, member.node) == nodes.end()) nodes.push_back(member.node);
    }
  }
  return nodes;
}

}  // namespace steno::store
