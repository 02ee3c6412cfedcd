// Convergence: what must be so once all faults are over. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sim/cluster.h"
#include "sim/scheduler.h"

namespace steno::sim {

// Within this everything must be back, without help.
inline constexpr int64_t kRecoveryNs = 30 * kNsPerSecond;

class Convergence {
 public:
  using Attempt = std::function<Task<bool>(Gateway gateway)>;

  Convergence(SimScheduler* scheduler, SimCluster* cluster)
      : scheduler_(scheduler), cluster_(cluster) {}

  // The first node that is not lost.
  int first() const { return cluster_->members().front(); }
  // Runs `attempt` on node `n`, or on another once that is decommissioned, until it says true.
  // False if it has not by the deadline.
  bool RunUntilTrue(int n, const Attempt& attempt, int64_t deadline_ns);
  // Until each range has its voters, all of them have applied its whole log, and no node holds any
  // other replica.
  bool WaitForReplicas(int64_t deadline_ns);
  // Whether every range has all its voters, although they may still be applying writes.
  bool HasAllReplicas() { return AreComplete(AllReplicas()); }
  std::string DescribeReplicas();
  // A write through every node within kRecoveryNs; else what is wrong.
  std::vector<std::string> WriteEverywhere();
  // The rows of what was dropped go, whatever became of the gateways that dropped it; else what is
  // wrong.
  std::vector<std::string> WaitForDroppedRows();
  // Returns where indexes, unique keys and foreign keys disagree with the rows.
  std::vector<std::string> CheckTables();
  // Transactions over several ranges leave neither intents nor records; else what they have left.
  std::vector<std::string> WaitForCommits();
  // The planner comes to rest, with no node still decommissioning and each range spread over the
  // zones; else what is wrong.
  std::vector<std::string> WaitForPlacement();
  // The cluster's own map says of each range what that is; else what is wrong.
  std::vector<std::string> WaitForMap();
  // All replicas of a range hold the same bytes, every key is in one range, and no store holds
  // anything outside its replicas; else what is wrong.
  std::vector<std::string> CompareReplicas();
  // With no client left, the closed timestamp and garbage collection follow the clock; else what
  // does not.
  std::vector<std::string> CheckBackgroundJobs();

 private:
  // The replicas of each range, by machine.
  using Replicas = std::map<kv::RangeId, std::map<int, store::RangeStatus>>;

  Replicas AllReplicas();
  bool AreComplete(const Replicas& all) const;
  bool AreCompleteInRegions(const Replicas& all) const;
  // Whether it has a voter that no other node may take.
  bool CannotLeave(int n);
  bool ReplicasAgree();
  uint64_t PlannerOrders();
  std::vector<std::string> FindDifferences();

  SimScheduler* const scheduler_;
  SimCluster* const cluster_;
};

}  // namespace steno::sim
