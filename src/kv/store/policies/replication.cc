#include "kv/store/policies/replication.h"

#include "kv/range/leases/lease_targets.h"

namespace steno::store {
namespace {

// By then a damaged node has emptied its store for the learner that it was given.
constexpr int64_t kEmptiesStoreNs = 10'000'000'000;

// Whether a voter can take the lease from a leader that is being moved.
bool HasSuccessor(const range::RangeView& view, const ClusterView& cluster) {
  const auto node_of = [&](kv::NodeId node) {
    if (node == cluster.self) return range::LeaseNode{.region = cluster.region};
    const auto peer = cluster.peers.find(node);
    if (peer == cluster.peers.end()) return range::LeaseNode();
    return range::LeaseNode{
        .may_lead = peer->second.MayLead() && HasLiveFollowerOn(view, node, cluster.now_ns),
        .takes_writes = peer->second.CanTakeWrites(),
        .region = peer->second.region,
        .slow_links = peer->second.slow_links};
  };
  return !range::LeaseTargets(view, range::TransferReason::kMove, cluster.now_ns, node_of).empty();
}

}  // namespace

bool HasLiveFollowerOn(const range::RangeView& view, kv::NodeId node, int64_t now_ns) {
  const range::FollowerView* const follower = view.FollowerOn(node);
  return follower != nullptr && follower->IsLive(now_ns);
}

bool HasQuorumWithout(const range::RangeView& view, raft::ReplicaId removed, int64_t since_ns,
                      kv::NodeId partner) {
  size_t voters = 0;
  size_t answered = 0;
  for (const range::ReplicaDescriptor& other : view.descriptor->replicas) {
    if (other.id == removed && other.learner) return true;
    if (other.id == removed || other.node == partner || !other.is_voter()) continue;
    const range::FollowerView* const follower = view.Follower(other.id);
    ++voters;
    if (other.id == view.id || (follower != nullptr && follower->acked_sent_at_ns >= since_ns)) {
      ++answered;
    }
  }
  return 2 * answered > voters;
}

std::vector<kv::NodeId> LaggingNodes(const range::RangeView& view, int64_t now_ns) {
  // Entries that are in flight while clients write.
  static constexpr uint64_t kInFlightMax = 1024;
  std::vector<kv::NodeId> nodes;
  for (const range::ReplicaDescriptor& other : view.descriptor->replicas) {
    const range::FollowerView* const follower = view.Follower(other.id);
    if (follower == nullptr) continue;
    const bool is_behind =
        follower->stuck || follower->match == 0 || !follower->IsNear(view.commit, kInFlightMax);
    if (is_behind || !follower->IsLive(now_ns)) nodes.push_back(other.node);
  }
  return nodes;
}

uint64_t RecentCommit::Update(uint64_t commit, int64_t now_ns) {
  constexpr int64_t kRecentNs = 1'000'000'000;
  if (now_ns >= until_ns_) {
    index_ = commit;
    until_ns_ = now_ns + kRecentNs;
  }
  return index_;
}

MoveStep NextMoveStep(const range::RangeView& view, const ClusterView& cluster,
                      uint64_t recent_commit, std::map<raft::ReplicaId, int64_t>* stuck_learners) {
  const range::ReplicaDescriptor* const learner = view.descriptor->FindLearner();
  bool may_promote = learner != nullptr;
  for (const range::ReplicaDescriptor& other : view.descriptor->replicas) {
    if (!other.is_arriving()) continue;
    const range::FollowerView* const follower = view.Follower(other.id);
    if (follower == nullptr) return {};
    // The goal has changed since the move began.
    if (other.outside) return {.change = cluster::WithoutReplica(*view.descriptor, other.id)};
    const auto peer = cluster.peers.find(other.node);
    if (peer == cluster.peers.end() || !peer->second.CanTakeWrites() ||
        !view.descriptor->goal.Allows(peer->second.region) || !follower->IsLive(cluster.now_ns)) {
      const int64_t since_ns = stuck_learners->try_emplace(other.id, cluster.now_ns).first->second;
      if (cluster.now_ns - since_ns < kEmptiesStoreNs) return {};
      return {.change = cluster::WithoutReplica(*view.descriptor, other.id)};
    }
    // A voter that has yet to catch up would make every write wait for it.
    if (follower->match == 0 || !follower->IsNear(recent_commit)) may_promote = false;
  }
  stuck_learners->clear();
  if (!may_promote) return {};
  if (learner->replaces == view.id && HasSuccessor(view, cluster)) {
    return {.transfers_lease = true};
  }
  return {.change = cluster::WithLearnersPromoted(*view.descriptor)};
}

}  // namespace steno::store
