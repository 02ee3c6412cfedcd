#include "kv/cluster/recovery_run.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/cluster/availability.h"
#include "kv/cluster/placement.h"

namespace steno::cluster {
namespace {

constexpr int kRecoverAttemptsMax = 200;
constexpr int kRecoverRoundsMax = 10;
constexpr int64_t kRecoverPauseMs = 100;
constexpr int64_t kRecoverStepMsMax = 120'000;
constexpr int64_t kAwaitLeadersMsMax = 30'000;
// Nodes answer at different times, so a range that moves or merges can seem lost for a moment.
constexpr int64_t kLossIsCertainMs = 2'000;

// A replica whose node was down may name voters that have left its range since. One that merely
// waits for a split or a snapshot is reported, because a request for its vote creates it.
void NoteAbsentVoters(const std::map<kv::NodeId, std::vector<ReportedReplica>>& reports,
                      Survivors* survivors) {
  std::set<std::pair<kv::RangeId, kv::NodeId>> held;
  std::set<kv::RangeId> led;
  for (const auto& [node, replicas] : reports) {
    for (const ReportedReplica& replica : replicas) {
      held.emplace(replica.range, node);
      if (replica.leader) led.insert(replica.range);
    }
  }
  for (SurvivingReplica& replica : survivors->replicas) {
    const kv::RangeId id = replica.descriptor.id;
    if (led.contains(id)) continue;
    for (const range::ReplicaDescriptor& member : replica.descriptor.replicas) {
      if (!held.contains({id, member.node})) replica.absent_from.insert(member.node);
    }
  }
}

absl::Status RetryWhileUnavailable(RecoveryHost* host, const std::function<absl::Status()>& step) {
  const int64_t deadline_ms = host->MonotonicMs() + kRecoverStepMsMax;
  absl::Status status = step();
  while (absl::IsUnavailable(status) && host->MonotonicMs() < deadline_ms) {
    host->Pause(kRecoverPauseMs);
    status = step();
  }
  return status;
}

// The entries behind a survivor's commit index may have been acknowledged, so they are kept. They
// may split ranges, so the plan is made again afterwards.
absl::Status ApplyLogTails(RecoveryHost* host, Survivors* survivors) {
  for (const auto& [descriptor, source] : survivors->Plan()) {
    if (source == nullptr || source->descriptor.span != descriptor.span) continue;
    RETURN_IF_ERROR(RetryWhileUnavailable(
        host, [&] { return host->CommitLog(source->node, source->descriptor.id); }));
  }
  const std::set<kv::NodeId> lost = survivors->lost;
  for (int attempt = 0; attempt == 0 || (survivors->is_applying && attempt < kRecoverAttemptsMax);
       ++attempt) {
    host->Pause(kRecoverPauseMs);
    ASSIGN_OR_RETURN(*survivors, host->AskSurvivors());
  }
  if (survivors->lost == lost) return absl::OkStatus();
  return absl::AbortedError("the set of nodes that answer has changed; run the command again");
}

enum class Outcome : uint8_t { kAllLed, kMoreLost, kUnknown };

// Updates `survivors` if more ranges are lost.
absl::StatusOr<Outcome> AwaitLeaders(RecoveryHost* host, Survivors* survivors) {
  const int64_t deadline_ms = host->MonotonicMs() + kAwaitLeadersMsMax;
  std::optional<int64_t> lost_since_ms;
  for (; host->MonotonicMs() < deadline_ms; host->Pause(kRecoverPauseMs)) {
    ASSIGN_OR_RETURN(Survivors now, host->AskSurvivors());
    if (now.all_keys_are_led && now.Plan().empty()) return Outcome::kAllLed;
    if (now.nodes != survivors->nodes || now.Plan().empty()) {
      lost_since_ms.reset();
    } else if (!lost_since_ms.has_value()) {
      lost_since_ms = host->MonotonicMs();
    } else if (host->MonotonicMs() - *lost_since_ms >= kLossIsCertainMs) {
      *survivors = std::move(now);
      return Outcome::kMoreLost;
    }
  }
  return Outcome::kUnknown;
}

}  // namespace

Survivors Survivors::Of(std::set<kv::NodeId> members,
                        const std::map<kv::NodeId, std::vector<ReportedReplica>>& reports,
                        int64_t now_us) {
  Survivors survivors{.lost = std::move(members), .asked_at_us = now_us};
  std::vector<kv::Span> led;
  for (const auto& [node, replicas] : reports) {
    survivors.nodes.insert(node);
    for (const ReportedReplica& replica : replicas) {
      if (replica.descriptor.replicas.empty()) continue;
      for (const range::ReplicaDescriptor& member : replica.descriptor.replicas) {
        survivors.lost.insert(member.node);
      }
      survivors.is_applying |= !replica.serves && replica.applied < replica.commit;
      if (replica.serves || (replica.leader && replica.applied == replica.last_index))
        led.push_back(replica.descriptor.span);
      survivors.replicas.push_back({.node = node,
                                    .descriptor = replica.descriptor,
                                    .commit = replica.commit,
                                    .last_index = replica.last_index});
    }
  }
  survivors.all_keys_are_led = UncoveredSpans(std::move(led)).empty();
  for (const kv::NodeId node : survivors.nodes) survivors.lost.erase(node);
  if (!survivors.lost.empty()) NoteAbsentVoters(reports, &survivors);
  return survivors;
}

bool Survivors::MayBeUnfinished() const {
  bool lacks_replicas = false;
  for (const SurvivingReplica& replica : replicas) {
    const range::RangeDescriptor& range = replica.descriptor;
    if (!WasRecovered(range)) continue;
    // A node with a replica of it has failed after the recovery.
    if (std::ranges::any_of(lost, [&](kv::NodeId node) { return range.FindNode(node) != nullptr; }))
      return false;
    lacks_replicas = lacks_replicas || CountVoters(range) < FactorOf(range);
  }
  return lacks_replicas;
}

absl::Status CheckRecoverable(const Survivors& survivors) {
  for (const auto& [descriptor, source] : survivors.Plan()) {
    if (source != nullptr || descriptor.span.start != kv::keys::kGlobalMin) continue;
    return absl::DataLossError("no replica of the catalog has survived; restore a backup");
  }
  return absl::OkStatus();
}

absl::Status RunRecovery(RecoveryHost* host, Survivors survivors) {
  std::set<kv::NodeId> lost;
  Outcome outcome = Outcome::kMoreLost;
  for (int round = 0; outcome == Outcome::kMoreLost && round < kRecoverRoundsMax; ++round) {
    if (round > 0) host->ShowFurtherPlan(survivors);
    RETURN_IF_ERROR(ApplyLogTails(host, &survivors));
    RETURN_IF_ERROR(CheckRecoverable(survivors));
    for (const RecoveredRange& range : survivors.Plan()) {
      RETURN_IF_ERROR(RetryWhileUnavailable(host, [&] { return host->Adopt(range.descriptor); }));
    }
    lost.insert(survivors.lost.begin(), survivors.lost.end());
    ASSIGN_OR_RETURN(outcome, AwaitLeaders(host, &survivors));
  }
  RETURN_IF_ERROR(RetryWhileUnavailable(host, [&] { return host->RemoveNodes(lost); }));
  if (outcome == Outcome::kAllLed) return absl::OkStatus();
  return absl::UnavailableError(
      "some ranges still have no leader; check steno node status, and run the command again");
}

}  // namespace steno::cluster
