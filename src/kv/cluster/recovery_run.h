// The steps of `steno debug recover`, which carry out the plan of recovery.h. A run that is
// interrupted after any step can be repeated. All I/O goes through RecoveryHost, so the simulator
// runs the same steps as the command.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "absl/status/statusor.h"
#include "kv/cluster/recovery.h"

namespace steno::cluster {

// What a node reports of one replica.
struct ReportedReplica {
  kv::RangeId range;
  range::RangeDescriptor descriptor;  // has no replicas while it waits for a snapshot
  bool leader = false;
  bool serves = false;
  uint64_t applied = 0;
  uint64_t commit = 0;
  uint64_t last_index = 0;
};

struct Survivors {
  std::set<kv::NodeId> nodes;
  std::set<kv::NodeId> lost;
  std::vector<SurvivingReplica> replicas;
  bool is_applying = false;
  bool all_keys_are_led = false;  // by leaders that have applied what their predecessors left
  int64_t asked_at_us = 0;

  // `reports` has an entry for each of the `members` that answers.
  static Survivors Of(std::set<kv::NodeId> members,
                      const std::map<kv::NodeId, std::vector<ReportedReplica>>& reports,
                      int64_t now_us);

  // The plan points into `replicas`.
  std::vector<RecoveredRange> Plan() const { return PlanRecovery(replicas, nodes, asked_at_us); }
  // Whether ranges lack a quorum, or an earlier run has recovered them and has not removed the lost
  // nodes. Once those ranges have all their replicas, the nodes can be decommissioned instead.
  bool HasWork() const { return !Plan().empty() || (!lost.empty() && MayBeUnfinished()); }
  bool MayBeUnfinished() const;
};

// Each method returns when the cluster has answered. Unavailable asks for another attempt.
class RecoveryHost {
 public:
  virtual ~RecoveryHost() = default;

  virtual absl::StatusOr<Survivors> AskSurvivors() = 0;
  // Makes the replica apply its whole log.
  virtual absl::Status CommitLog(kv::NodeId node, kv::RangeId range) = 0;
  // Adopts all of `pieces` or none, at the node of their only replica.
  virtual absl::Status Adopt(const std::vector<range::RangeDescriptor>& pieces) = 0;
  virtual absl::Status RemoveNodes(const std::set<kv::NodeId>& lost) = 0;
  // Shows the operator a plan that is about to be applied, if it is not the first one.
  virtual void ShowChangedPlan(const Survivors& survivors) = 0;
  virtual void Pause(int64_t ms) = 0;
  virtual int64_t MonotonicMs() = 0;
};

// Returns DataLoss if no recovery is possible.
absl::Status CheckRecoverable(const Survivors& survivors);
// Returns OK only once every key has a leader. A lagging replica can seem to have a quorum until it
// catches up, so the ranges that turn out to have none are recovered in further rounds.
// REQUIRES: survivors.HasWork(), and CheckRecoverable passes.
absl::Status RunRecovery(RecoveryHost* host, Survivors survivors);

}  // namespace steno::cluster
