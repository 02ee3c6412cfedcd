// The store's policies as functions of a RangeView. Node N has replica N, and node 1 leads.
//
//   range applied=I [commit=I] [learner=N] [follows]     three voters that are up to date and live
//   follower N match=I [silent=SECONDS] [snapshot=I]
//   peer N [down=SECONDS] [damaged]                      also adds a node
//   truncate first=I flushed=I keep=B absent=B live=B    each entry has one byte
//   move                                                 the next step with a learner
//   health
//   remove N                                             whether an order of this moment may run
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "kv/store/policies/replication.h"
#include "kv/store/raft/log_truncation.h"
#include "kv/store/range_status.h"
#include "testing/datadriven.h"

namespace steno::store {
namespace {

class PolicyRunner : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& command) override {
    if (command.name == "range") return Reset(command), "";
    if (command.name == "follower") return SetFollower(command), "";
    if (command.name == "peer") return SetPeer(command), "";
    if (command.name == "truncate") return Truncate(command);
    if (command.name == "move") return Move();
    if (command.name == "health") return Health();
    if (command.name == "remove") {
      const raft::ReplicaId removed(static_cast<uint32_t>(std::stoul(command.Word(0))));
      return HasQuorumWithout(view_, removed, kNow) ? "now\n" : "not yet\n";
    }
    return command.Unknown();
  }

 private:
  static constexpr int64_t kSecond = 1'000'000'000;
  static constexpr int64_t kNow = 1000 * kSecond;

  static uint64_t Number(const datadriven::Command& command, const char* key,
                         int64_t fallback = 0) {
    return static_cast<uint64_t>(command.IntArg(key, fallback));
  }

  void Reset(const datadriven::Command& command) {
    descriptor_ = {.id = kv::RangeId(1), .span = {kv::keys::kGlobalMin, kv::keys::kGlobalMax}};
    view_ = {.range = descriptor_.id, .id = raft::ReplicaId(1), .descriptor = &descriptor_};
    view_.has_lease = view_.leads = !command.Flag("follows");
    view_.knows_leader = true;
    if (!view_.leads) view_.leader_node = kv::NodeId(2);
    view_.applied = Number(command, "applied");
    view_.commit = Number(command, "commit", static_cast<int64_t>(view_.applied));
    cluster_ = {.self = kv::NodeId(1), .now_ns = kNow};
    const uint64_t learner = Number(command, "learner");
    for (uint32_t n = 1; n <= 3; ++n) {
      const raft::ReplicaId id(n);
      descriptor_.replicas.push_back({.node = kv::NodeId(n), .id = id, .learner = n == learner});
      if (n == 1) continue;
      cluster_.peers[kv::NodeId(n)] = {.alive = true, .last_heard_ns = kNow};
      if (view_.leads) {
        view_.followers.push_back({.id = id, .match = view_.commit, .acked_sent_at_ns = kNow});
      }
    }
    descriptor_.next_replica_id = 4;
  }

  void SetFollower(const datadriven::Command& command) {
    range::FollowerView& follower = view_.followers.at(std::stoul(command.Word(0)) - 2);
    follower.match = Number(command, "match");
    follower.pending_snapshot = Number(command, "snapshot");
    follower.acked_sent_at_ns = kNow - command.IntArg("silent", 0) * kSecond;
  }

  void SetPeer(const datadriven::Command& command) {
    PeerStatus& peer =
        cluster_.peers[kv::NodeId(static_cast<uint32_t>(std::stoul(command.Word(0))))];
    peer.last_heard_ns = kNow - command.IntArg("down", 0) * kSecond;
    peer.alive = peer.last_heard_ns == kNow;
    peer.state.damaged = command.Flag("damaged");
  }

  std::string Truncate(const datadriven::Command& command) {
    const uint64_t first = Number(command, "first");
    const auto bytes = [first](uint64_t index) { return index < first ? 0 : index - first + 1; };
    const auto cut = TruncationIndex(
        view_, {first, Number(command, "flushed"), bytes},
        {Number(command, "keep"), Number(command, "absent"), Number(command, "live")}, kNow);
    return cut.has_value() ? absl::StrCat("up to ", *cut, "\n") : "nothing\n";
  }

  std::string Move() {
    std::map<raft::ReplicaId, int64_t> stuck_learners;
    const auto change = NextMoveStep(view_, cluster_, view_.commit, &stuck_learners).change;
    if (!change.has_value()) return "nothing\n";
    std::string nodes = "nodes";
    for (const range::ReplicaDescriptor& replica : change->after.replicas) {
      absl::StrAppend(&nodes, " ", replica.node.value(), replica.learner ? "(learner)" : "");
    }
    return nodes + "\n";
  }

  std::string Health() {
    NodeState state;
    const RangeCounts counts = Summarize({&view_, 1}, cluster_, &state);
    return absl::StrCat("voters_missing=", counts.voters_missing, " behind=", counts.behind,
                        state.recovering ? " recovering" : "", "\n");
  }

  range::RangeDescriptor descriptor_;
  range::RangeView view_;
  ClusterView cluster_;
};

STENO_REGISTER_DATA_TESTS(Policies, "testdata/policies", PolicyRunner);

}  // namespace
}  // namespace steno::store
