// steno debug recover: brings back ranges that have lost their majority for good
// (kv/cluster/recovery.h). Without --apply it only shows what it would do, and what would be lost.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <chrono>
#include <cstdio>
#include <map>
#include <memory>
#include <set>

#include "absl/time/clock.h"
#include "base/status_macros.h"
#include "kv/cluster/recovery_run.h"
#include "runtime/event.h"
#include "steno/cluster_view.h"
#include "steno/command.h"

namespace steno::tool {
namespace {

constexpr int64_t kRecoverTimeoutMs = 20'000;
constexpr int64_t kAskSurvivorsEveryMs = 500;
// Longer than nodes report a peer as alive after it has failed.
constexpr absl::Duration kHeardAfterLoss = absl::Seconds(6);

absl::StatusOr<std::vector<cluster::ReportedReplica>> ReportedReplicasOf(const NodeView& node) {
  std::vector<cluster::ReportedReplica> replicas;
  replicas.reserve(node.report->ranges.size());
  for (const rpc::RangeReport& range : node.report->ranges) {
    auto descriptor = range.nodes.empty()
                          ? range::RangeDescriptor()
                          : range::RangeDescriptor::Decode(range.encoded_descriptor);
    if (!descriptor.has_value()) {
      return absl::DataLossError(
          fmt::format("node {} reports an unreadable range descriptor", node.node.value()));
    }
    replicas.push_back({.range = kv::RangeId(range.range_id),
                        .descriptor = *std::move(descriptor),
                        .leader = range.leader,
                        .serves = range.serves,
                        .applied = range.applied,
                        .commit = range.commit,
                        .last_index = range.last_index});
  }
  return replicas;
}

std::vector<uint32_t> NumbersOf(const std::set<kv::NodeId>& nodes) {
  std::vector<uint32_t> numbers;
  numbers.reserve(nodes.size());
  for (const kv::NodeId node : nodes) numbers.push_back(node.value());
  return numbers;
}

void PrintPlan(const cluster::Survivors& survivors, const KeyNames& keys) {
  fmt::print("Nodes that do not answer: {}\n", fmt::join(NumbersOf(survivors.lost), ", "));
  const std::vector<cluster::RecoveredRange> plan = survivors.Plan();
  if (plan.empty()) fmt::print("An earlier recovery has yet to remove these nodes.\n");
  for (const auto& [descriptor, source] : plan) {
    if (source == nullptr) {
      fmt::print("keys {}: no replica has survived; ALL OF THEIR DATA IS LOST\n",
                 keys.Describe(descriptor.span));
      continue;
    }
    fmt::print(
        "range {}, keys {}: continues from node {}, whose log ends at entry {} ({} not known "
        "to be committed); any later writes are lost\n",
        source->descriptor.id.value(), keys.Describe(descriptor.span), source->node.value(),
        source->last_index, source->last_index - source->commit);
  }
  // An interrupted run leaves no other record of what it has lost.
  std::fflush(stdout);
}

class RpcRecoveryHost final : public cluster::RecoveryHost {
 public:
  explicit RpcRecoveryHost(const HostFlags& flags) : flags_(flags) {}

  absl::StatusOr<cluster::Survivors> AskSurvivors() override {
    ASSIGN_OR_RETURN(view_, AskCluster(flags_.host, flags_.certificates()));
    if (!view_.nodes.front().node.valid()) {
      return absl::FailedPreconditionError("this node belongs to no cluster; ask a surviving one");
    }
    std::set<kv::NodeId> members;
    std::map<kv::NodeId, std::vector<cluster::ReportedReplica>> reports;
    for (const NodeView& node : view_.nodes) {
      members.insert(node.node);
      if (!node.report.ok()) continue;
      addresses_[node.node] = node.address;
      ASSIGN_OR_RETURN(reports[node.node], ReportedReplicasOf(node));
    }
    return cluster::Survivors::Of(std::move(members), reports, absl::ToUnixMicros(absl::Now()));
  }
  absl::Status CommitLog(kv::NodeId node, kv::RangeId range) override {
    return Run(addresses_.at(node), {.commit_range = range});
  }
  absl::Status Adopt(const std::vector<range::RangeDescriptor>& pieces) override {
    rpc::RecoverStep step;
    for (const range::RangeDescriptor& piece : pieces) step.adopt.push_back(piece.Encode());
    return Run(addresses_.at(pieces[0].replicas[0].node), step);
  }
  absl::Status RemoveNodes(const std::set<kv::NodeId>& lost) override {
    return Run(flags_.host, {.lost_nodes = {lost.begin(), lost.end()}});
  }
  void ShowChangedPlan(const cluster::Survivors& survivors) override {
    fmt::print("Replicas have caught up with their logs. These ranges are recovered next:\n");
    PrintPlan(survivors, KeyNames::Ask(view_, flags_.certificates()));
  }
  void Pause(int64_t ms) override { Event().WaitMs(ms); }
  int64_t MonotonicMs() override {
    return std::chrono::steady_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  }

  // As of the last AskSurvivors.
  const ClusterView& view() const { return view_; }

 private:
  absl::Status Run(const std::string& address, const rpc::RecoverStep& step) const {
    return rpc::AdminClient(address, kRecoverTimeoutMs, flags_.certificates()).Recover(step);
  }

  const HostFlags& flags_;
  ClusterView view_;
  std::map<kv::NodeId, std::string> addresses_;
};

// Returns those of `lost` that a survivor still hears.
std::set<kv::NodeId> StillHeard(const ClusterView& view, const std::set<kv::NodeId>& lost) {
  std::set<kv::NodeId> heard;
  for (const NodeView& node : view.nodes) {
    if (!node.report.ok()) continue;
    for (const rpc::PeerReport& peer : node.report->peers) {
      if (peer.alive && lost.contains(peer.address.node)) heard.insert(peer.address.node);
    }
  }
  return heard;
}

// Fails if a node runs that this command cannot reach, because the recovery would remove it.
absl::StatusOr<cluster::Survivors> AskUntilLossIsCertain(RpcRecoveryHost* host) {
  const absl::Time deadline = absl::Now() + kHeardAfterLoss;
  for (;;) {
    const bool is_last = absl::Now() > deadline;
    ASSIGN_OR_RETURN(cluster::Survivors survivors, host->AskSurvivors());
    const std::set<kv::NodeId> heard = StillHeard(host->view(), survivors.lost);
    const bool has_work = survivors.HasWork();
    // A survivor that has just restarted names the lost nodes only once it has read their records.
    const bool may_learn_more = !is_last && !has_work && survivors.MayBeUnfinished();
    if (!may_learn_more && (heard.empty() || !has_work)) return survivors;
    if (is_last) {
      return absl::FailedPreconditionError(fmt::format(
          "nodes {} are running, but this command cannot reach them; run it where it can reach "
          "every node's advertised address",
          fmt::join(NumbersOf(heard), ", ")));
    }
    host->Pause(kAskSurvivorsEveryMs);
  }
}

absl::Status Recover(const HostFlags& flags, bool applies) {
  RpcRecoveryHost host(flags);
  ASSIGN_OR_RETURN(const cluster::Survivors survivors, AskUntilLossIsCertain(&host));
  if (!survivors.HasWork()) {
    fmt::print("Every range has a quorum: there is nothing to recover.\n");
    return absl::OkStatus();
  }
  PrintPlan(survivors, KeyNames::Ask(host.view(), flags.certificates()));
  RETURN_IF_ERROR(cluster::CheckRecoverable(survivors));
  if (!applies) {
    fmt::print(
        "Nothing was changed. If those nodes can come back, start them instead. Otherwise run this "
        "again with --apply.\n");
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(cluster::RunRecovery(&host, survivors));
  fmt::print(
      "Recovered. Never start nodes {} with their old stores again. Add new nodes, and run steno "
      "check: indexes and foreign keys may disagree with the rows. If the cluster has pg_cron, "
      "cron.launch_active_jobs is now off.\n",
      fmt::join(NumbersOf(survivors.lost), ", "));
  return absl::OkStatus();
}

}  // namespace

void AddDebugRecoverCommand(CLI::App& debug, int* exit_code) {
  CLI::App* command = debug.add_subcommand(
      "recover", "Bring back ranges that have permanently lost a majority of their replicas");
  auto flags = std::make_shared<HostFlags>();
  auto applies = std::make_shared<bool>(false);
  flags->AddTo(command);
  command->add_flag("--apply", *applies,
                    "Make the changes, which may lose data; otherwise they are only shown");
  command->callback([flags, applies, exit_code] {
    *exit_code = flags->Resolve();
    if (*exit_code != 0) return;
    const absl::Status status = Recover(*flags, *applies);
    if (status.ok()) return;
    std::fflush(stdout);
    fmt::print(stderr, "steno debug recover: {}\n", std::string(status.message()));
    *exit_code = kExitFailed;
  });
}

}  // namespace steno::tool
