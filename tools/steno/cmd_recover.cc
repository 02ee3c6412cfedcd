// steno debug recover: brings back ranges that have lost their majority for good
// (kv/cluster/recovery.h). Without --apply it only shows what it would do, and what would be lost.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <memory>
#include <set>

#include "absl/time/clock.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/cluster/placement.h"
#include "kv/cluster/recovery.h"
#include "runtime/event.h"
#include "steno/cluster_view.h"
#include "steno/command.h"

namespace steno::tool {
namespace {

constexpr int64_t kRecoverTimeoutMs = 20'000;
constexpr int kRecoverAttemptsMax = 200;
constexpr int64_t kRecoverPauseMs = 100;
// Longer than nodes report a peer as alive after it has failed.
constexpr absl::Duration kHeardAfterLoss = absl::Seconds(6);

struct Survivors {
  std::map<kv::NodeId, std::string> addresses;
  std::set<kv::NodeId> lost;
  std::set<kv::NodeId> heard;  // by a survivor
  std::vector<cluster::SurvivingReplica> replicas;
  bool is_applying = false;
  KeyNames keys;

  std::vector<cluster::RecoveredRange> Plan() const {
    std::set<kv::NodeId> nodes;
    for (const auto& [node, address] : addresses) nodes.insert(node);
    return cluster::PlanRecovery(replicas, nodes, absl::ToUnixMicros(absl::Now()));
  }
  // Whether an earlier run has recovered ranges, and has not got as far as removing the lost nodes.
  // Once those ranges have all their replicas again, the nodes can be decommissioned instead.
  bool IsUnfinished() const { return !lost.empty() && MayBeUnfinished(); }
  bool MayBeUnfinished() const {
    bool lacks_replicas = false;
    for (const cluster::SurvivingReplica& replica : replicas) {
      const range::RangeDescriptor& range = replica.descriptor;
      if (!cluster::WasRecovered(range)) continue;
      // A node with a replica of it has failed after the recovery.
      if (std::ranges::any_of(lost,
                              [&](kv::NodeId node) { return range.FindNode(node) != nullptr; }))
        return false;
      lacks_replicas = lacks_replicas || cluster::CountVoters(range) < cluster::FactorOf(range);
    }
    return lacks_replicas;
  }
};

absl::Status AddReplicas(kv::NodeId node, const rpc::StatusReport& report, Survivors* survivors) {
  for (const rpc::RangeReport& range : report.ranges) {
    if (range.nodes.empty()) continue;  // it waits for a snapshot
    auto descriptor = range::RangeDescriptor::Decode(range.encoded_descriptor);
    if (!descriptor.has_value()) {
      return absl::FailedPreconditionError(
          fmt::format("node {} runs an earlier release; upgrade it first", node.value()));
    }
    survivors->lost.insert(range.nodes.begin(), range.nodes.end());
    survivors->is_applying =
        survivors->is_applying || (!range.serves && range.applied < range.commit);
    survivors->replicas.push_back({.node = node,
                                   .descriptor = *std::move(descriptor),
                                   .commit = range.commit,
                                   .last_index = range.last_index});
  }
  return absl::OkStatus();
}

// A replica whose node was down may name voters that have left its range since. One that merely
// waits for a split or a snapshot is reported, because a request for its vote creates it.
void NoteAbsentVoters(const ClusterView& cluster, Survivors* survivors) {
  std::set<std::pair<uint64_t, kv::NodeId>> held;
  std::set<uint64_t> led;
  for (const NodeView& node : cluster.nodes) {
    if (!node.report.ok()) continue;
    for (const rpc::RangeReport& range : node.report->ranges) {
      held.emplace(range.range_id, node.node);
      if (range.leader) led.insert(range.range_id);
    }
  }
  for (cluster::SurvivingReplica& replica : survivors->replicas) {
    const uint64_t id = replica.descriptor.id.value();
    if (led.contains(id)) continue;
    for (const range::ReplicaDescriptor& member : replica.descriptor.replicas) {
      if (!held.contains({id, member.node})) replica.absent_from.insert(member.node);
    }
  }
}

absl::StatusOr<Survivors> AskSurvivors(const HostFlags& flags) {
  ASSIGN_OR_RETURN(const ClusterView cluster, AskCluster(flags.host, flags.certificates()));
  if (!cluster.nodes.front().node.valid()) {
    return absl::FailedPreconditionError("this node belongs to no cluster; ask a surviving one");
  }
  Survivors survivors;
  survivors.keys = KeyNames::Ask(cluster, flags.certificates());
  for (const NodeView& node : cluster.nodes) {
    survivors.lost.insert(node.node);
    if (!node.report.ok()) continue;
    survivors.addresses[node.node] = node.address;
    for (const rpc::PeerReport& peer : node.report->peers) {
      if (peer.alive) survivors.heard.insert(peer.address.node);
    }
    RETURN_IF_ERROR(AddReplicas(node.node, *node.report, &survivors));
  }
  for (const auto& [node, address] : survivors.addresses) survivors.lost.erase(node);
  if (!survivors.lost.empty()) NoteAbsentVoters(cluster, &survivors);
  return survivors;
}

std::vector<uint32_t> NumbersOf(const std::set<kv::NodeId>& nodes) {
  std::vector<uint32_t> numbers;
  numbers.reserve(nodes.size());
  for (const kv::NodeId node : nodes) numbers.push_back(node.value());
  return numbers;
}

// Fails if a node runs that this command cannot reach, because the recovery would remove it.
absl::StatusOr<Survivors> AskUntilLossIsCertain(const HostFlags& flags) {
  const absl::Time deadline = absl::Now() + kHeardAfterLoss;
  for (;;) {
    const bool is_last = absl::Now() > deadline;
    ASSIGN_OR_RETURN(Survivors survivors, AskSurvivors(flags));
    std::erase_if(survivors.heard, [&](kv::NodeId node) { return !survivors.lost.contains(node); });
    const bool has_work = !survivors.Plan().empty() || survivors.IsUnfinished();
    // A survivor that has just restarted names the lost nodes only once it has read their records.
    const bool may_learn_more = !is_last && !has_work && survivors.MayBeUnfinished();
    if (!may_learn_more && (survivors.heard.empty() || !has_work)) return survivors;
    if (is_last) {
      return absl::FailedPreconditionError(fmt::format(
          "nodes {} are running, but this command cannot reach them; run it where it can reach "
          "every node's advertised address",
          fmt::join(NumbersOf(survivors.heard), ", ")));
    }
    Event().WaitMs(5 * kRecoverPauseMs);
  }
}

void PrintPlan(const Survivors& survivors, const std::vector<cluster::RecoveredRange>& plan) {
  fmt::print("Nodes that do not answer: {}\n", fmt::join(NumbersOf(survivors.lost), ", "));
  for (const auto& [descriptor, source] : plan) {
    if (source == nullptr) {
      fmt::print("keys {}: no replica has survived; ALL OF THEIR DATA IS LOST\n",
                 survivors.keys.Describe(descriptor.span));
      continue;
    }
    fmt::print(
        "range {}, keys {}: continues from node {}, whose log ends at entry {} ({} not known "
        "to be committed); any later writes are lost\n",
        source->descriptor.id.value(), survivors.keys.Describe(descriptor.span),
        source->node.value(), source->last_index, source->last_index - source->commit);
  }
}

absl::Status RunStep(const HostFlags& flags, const std::string& address,
                     const rpc::RecoverStep& step) {
  rpc::AdminClient client(address, kRecoverTimeoutMs, flags.certificates());
  absl::Status status = client.Recover(step);
  for (int attempt = 1; absl::IsUnavailable(status) && attempt < kRecoverAttemptsMax; ++attempt) {
    Event().WaitMs(kRecoverPauseMs);
    status = client.Recover(step);
  }
  return status;
}

// The entries behind a survivor's commit index may have been acknowledged, so they are kept. They
// may split ranges, so the plan is made again afterwards.
absl::Status ApplyLogTails(const HostFlags& flags, Survivors* survivors) {
  for (const auto& [descriptor, source] : survivors->Plan()) {
    if (source == nullptr || source->descriptor.span != descriptor.span) continue;
    RETURN_IF_ERROR(RunStep(flags, survivors->addresses.at(source->node),
                            {.commit_range = source->descriptor.id}));
  }
  const std::set<kv::NodeId> lost = survivors->lost;
  for (int attempt = 0; attempt == 0 || (survivors->is_applying && attempt < kRecoverAttemptsMax);
       ++attempt) {
    Event().WaitMs(kRecoverPauseMs);
    ASSIGN_OR_RETURN(*survivors, AskSurvivors(flags));
  }
  if (survivors->lost == lost) return absl::OkStatus();
  return absl::AbortedError("the set of nodes that answer has changed; run the command again");
}

absl::Status Recover(const HostFlags& flags, bool applies) {
  ASSIGN_OR_RETURN(Survivors survivors, AskUntilLossIsCertain(flags));
  std::vector<cluster::RecoveredRange> plan = survivors.Plan();
  if (plan.empty() && !survivors.IsUnfinished()) {
    fmt::print("Every range has a quorum: there is nothing to recover.\n");
    return absl::OkStatus();
  }
  PrintPlan(survivors, plan);
  if (plan.empty()) fmt::print("An earlier recovery has yet to remove these nodes.\n");
  for (const auto& [descriptor, source] : plan) {
    if (source != nullptr || descriptor.span.start != kv::keys::kGlobalMin) continue;
    return absl::DataLossError("no replica of the catalog has survived; restore a backup");
  }
  if (!applies) {
    fmt::print(
        "Nothing was changed. If those nodes can come back, start them instead. Otherwise run this "
        "again with --apply.\n");
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(ApplyLogTails(flags, &survivors));
  for (const auto& [descriptor, source] : survivors.Plan()) {
    RETURN_IF_ERROR(RunStep(flags, survivors.addresses.at(descriptor.replicas[0].node),
                            {.adopt = descriptor.Encode()}));
  }
  RETURN_IF_ERROR(
      RunStep(flags, flags.host, {.lost_nodes = {survivors.lost.begin(), survivors.lost.end()}}));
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
