// Runs `steno debug recover --apply` on a simulated cluster, and interrupts it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/status_macros.h"
#include "kv/cluster/recovery_run.h"
#include "server/cluster/node_operations.h"
#include "server/cluster/pending_recovery.h"
#include "server/services/health_service.h"
#include "sim/cluster.h"

namespace steno::sim {

// It outlives the cluster's nodes, whose tasks use its files.
class SimRecovery final : public cluster::RecoveryHost {
 public:
  SimRecovery(SimScheduler* scheduler, SimCluster* cluster)
      : scheduler_(scheduler), cluster_(cluster) {}

  // Returns whether there was anything to recover, or Cancelled once it has sent `steps_max`
  // requests, without awaiting the last.
  absl::StatusOr<bool> Run(int64_t steps_max = INT64_MAX) {
    steps_left_ = steps_max;
    ASSIGN_OR_RETURN(cluster::Survivors survivors, AskSurvivors());
    if (!survivors.HasWork()) return false;
    RETURN_IF_ERROR(cluster::CheckRecoverable(survivors));
    RETURN_IF_ERROR(cluster::RunRecovery(this, std::move(survivors)));
    return true;
  }

  // Starts the node with the tasks by which a server finishes a recovery.
  void Restart(int n) {
    cluster_->Restart(n);
    server::Node& node = cluster_->node(n);
    auto adoptions = server::ResumeAdoptions(&node, DirectoryOf(n));
    CHECK(adoptions.ok()) << adoptions.status();
    for (Task<void>& adoption : *adoptions) cluster_->SpawnClient(n, std::move(adoption));
    cluster_->SpawnClient(n, server::ResumePendingRecovery(node.db(), &node.coordination()));
  }

 private:
  static constexpr int64_t kTimeoutNs = 20 * kNsPerSecond;

  absl::StatusOr<cluster::Survivors> AskSurvivors() override {
    std::set<kv::NodeId> members;
    for (const auto& [node, alive] : server::LivenessOfMembers(&cluster_->node(Host()))) {
      members.insert(node);
    }
    std::map<kv::NodeId, std::vector<cluster::ReportedReplica>> reports;
    for (const int n : cluster_->members()) {
      cluster_->node(n).store().Status([&reports, n](const std::vector<store::RangeStatus>& all) {
        std::vector<cluster::ReportedReplica>& replicas = reports[SimCluster::id(n)];
        for (const store::RangeStatus& one : all) {
          replicas.push_back({one.range, one.descriptor, one.leader, one.serves, one.applied,
                              one.commit, one.last_index});
        }
      });
      while (!reports.contains(SimCluster::id(n))) scheduler_->RunNext();
    }
    return cluster::Survivors::Of(std::move(members), reports, cluster_->clock(Host()).WallUs());
  }
  absl::Status CommitLog(kv::NodeId node, kv::RangeId range) override {
    return Send(SimCluster::machine(node), {.commit_range = range});
  }
  absl::Status Adopt(const std::vector<range::RangeDescriptor>& pieces) override {
    rpc::RecoverStep step;
    for (const range::RangeDescriptor& piece : pieces) step.adopt.push_back(piece.Encode());
    return Send(SimCluster::machine(pieces[0].replicas[0].node), std::move(step));
  }
  absl::Status RemoveNodes(const std::set<kv::NodeId>& lost) override {
    return Send(Host(), {.lost_nodes = {lost.begin(), lost.end()}});
  }
  void ShowChangedPlan(const cluster::Survivors&) override {}
  int64_t MonotonicMs() override { return scheduler_->now_ns() / kNsPerMs; }
  void Pause(int64_t ms) override { scheduler_->RunUntil(scheduler_->now_ns() + ms * kNsPerMs); }

  int Host() const { return cluster_->members().front(); }

  server::StoreDirectory DirectoryOf(int n) {
    server::StoreDirectory directory{"/store", &files_[n]};
    CHECK(directory.files->CreateDir(directory.path).ok());
    return directory;
  }

  absl::Status Send(int n, rpc::RecoverStep step) {
    const auto answer = std::make_shared<std::optional<absl::Status>>();
    // The simulator's gossip keeps no list of removed nodes.
    const auto forget = [](kv::NodeId) {};
    const auto done = [answer](absl::Status status) { *answer = std::move(status); };
    cluster_->SpawnClient(n, server::RunRecoverStep(&cluster_->node(n), DirectoryOf(n),
                                                    std::move(step), forget, done));
    if (--steps_left_ == 0) return absl::CancelledError("interrupted");
    const int64_t deadline_ns = scheduler_->now_ns() + kTimeoutNs;
    while (!answer->has_value() && scheduler_->now_ns() < deadline_ns) scheduler_->RunNext();
    return answer->value_or(absl::DeadlineExceededError("no answer"));
  }

  SimScheduler* const scheduler_;
  SimCluster* const cluster_;
  std::map<int, storage::MemFileSystem> files_;
  int64_t steps_left_ = 0;
};

}  // namespace steno::sim
