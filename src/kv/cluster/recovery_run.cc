#include "kv/cluster/recovery_run.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/cluster/availability.h"
#include "kv/cluster/placement.h"

namespace steno::cluster {
namespace {

constexpr int kRecoverAttemptsMax = 200;
constexpr int kRecoverRoundsMax = 30;
constexpr int64_t kRecoverPauseMs = 100;
constexpr int64_t kRecoverStepMsMax = 120'000;
constexpr int64_t kSettleMsMax = 60'000;
// Nodes answer at different times, so a range that moves or merges can seem lost for a moment. A
// plan counts only once all reports have agreed on it for this long.
constexpr int64_t kPlanIsCertainMs = 1'000;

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

// The keys of each range of a plan, and the node, range and generation that it continues from.
using PlanSummary = std::vector<std::tuple<kv::Key, kv::Key, kv::NodeId, kv::RangeId, uint64_t>>;

PlanSummary SummaryOf(const Survivors& survivors) {
  PlanSummary summary;
  for (const auto& [descriptor, source] : survivors.Plan()) {
    const SurvivingReplica none;
    const SurvivingReplica& from = source != nullptr ? *source : none;
    summary.emplace_back(descriptor.span.start, descriptor.span.end, from.node, from.descriptor.id,
                         from.descriptor.generation);
  }
  return summary;
}

using Pieces = std::vector<range::RangeDescriptor>;

// An adoption removes its source, so a later run could not find the rows of the remaining pieces.
std::vector<Pieces> GroupBySource(const std::vector<RecoveredRange>& plan) {
  std::vector<Pieces> groups;
  const SurvivingReplica* last = nullptr;
  for (const auto& [descriptor, source] : plan) {
    if (std::exchange(last, source) != source || source == nullptr) groups.emplace_back();
    groups.back().push_back(descriptor);
  }
  return groups;
}

class RecoveryRun {
 public:
  RecoveryRun(RecoveryHost* host, Survivors survivors)
      : host_(host),
        survivors_(std::move(survivors)),
        lost_(survivors_.lost),
        shown_(SummaryOf(survivors_)) {}

  absl::Status Run() {
    PlanSummary committed;
    for (int round = 0; round < kRecoverRoundsMax; ++round) {
      ASSIGN_OR_RETURN(const State state, Settle());
      if (state == State::kAllLed) return RemoveLostNodes();
      if (state == State::kUnsettled) break;
      const PlanSummary plan = SummaryOf(survivors_);
      RETURN_IF_ERROR(std::exchange(committed, plan) == plan ? AdoptPlan() : ApplyLogTails());
    }
    return absl::UnavailableError(
        "some ranges still have no leader; check steno node status, and run the command again");
  }

 private:
  enum class State : uint8_t { kAllLed, kHasPlan, kUnsettled };

  // Returns false, and keeps the last reports, if another silent node may hold what seems lost. A
  // survivor that has restarted learns of some nodes only from the recovered catalog.
  absl::StatusOr<bool> AskAgain() {
    host_->Pause(kRecoverPauseMs);
    ASSIGN_OR_RETURN(Survivors now, host_->AskSurvivors());
    // Such a node may have been given replicas, which its removal would lose.
    const bool has_returned =
        std::ranges::any_of(lost_, [&now](kv::NodeId node) { return now.nodes.contains(node); });
    if ((has_returned && !has_removed_) || (now.lost != lost_ && !has_adopted_)) {
      return absl::AbortedError("the set of nodes that answer has changed; run the command again");
    }
    const bool others_answer = std::ranges::includes(lost_, now.lost) &&
                               std::ranges::includes(now.nodes, survivors_.nodes);
    if (has_returned || (!others_answer && !now.Plan().empty())) return false;
    survivors_ = std::move(now);
    return true;
  }

  // Asks until every key has a leader, or until the plan of `survivors_` is certain.
  absl::StatusOr<State> Settle() {
    int64_t since_ms = host_->MonotonicMs();
    const int64_t deadline_ms = since_ms + kSettleMsMax;
    PlanSummary last = SummaryOf(survivors_);
    while (host_->MonotonicMs() < deadline_ms) {
      ASSIGN_OR_RETURN(const bool is_complete, AskAgain());
      if (!is_complete) continue;
      PlanSummary plan = SummaryOf(survivors_);
      if (plan.empty() && survivors_.all_keys_are_led) return State::kAllLed;
      if (plan != last) {
        last = std::move(plan);
        since_ms = host_->MonotonicMs();
      } else if (!plan.empty() && host_->MonotonicMs() - since_ms >= kPlanIsCertainMs) {
        return State::kHasPlan;
      }
    }
    return State::kUnsettled;
  }

  // The entries behind a survivor's commit index may have been acknowledged, so they are kept. They
  // may split ranges, which changes the plan.
  absl::Status ApplyLogTails() {
    for (const auto& [descriptor, source] : survivors_.Plan()) {
      if (source == nullptr || source->descriptor.span != descriptor.span) continue;
      RETURN_IF_ERROR(RetryWhileUnavailable(
          host_, [&] { return host_->CommitLog(source->node, source->descriptor.id); }));
    }
    for (int attempt = 0; attempt == 0 || (survivors_.is_applying && attempt < kRecoverAttemptsMax);
         ++attempt) {
      RETURN_IF_ERROR(AskAgain().status());
    }
    return absl::OkStatus();
  }

  absl::Status AdoptPlan() {
    if (std::exchange(shown_, {}) != SummaryOf(survivors_)) host_->ShowChangedPlan(survivors_);
    RETURN_IF_ERROR(CheckRecoverable(survivors_));
    has_adopted_ = true;
    for (const Pieces& pieces : GroupBySource(survivors_.Plan())) {
      RETURN_IF_ERROR(RetryWhileUnavailable(host_, [&] { return host_->Adopt(pieces); }));
    }
    // At once, before a lost node can return. It is unavailable if more ranges are lost.
    const absl::Status removed = host_->RemoveNodes(lost_);
    is_finished_ = removed.ok();
    has_removed_ |= removed.ok();
    return absl::IsUnavailable(removed) ? absl::OkStatus() : removed;
  }

  absl::Status RemoveLostNodes() {
    if (is_finished_) return absl::OkStatus();
    return RetryWhileUnavailable(host_, [this] { return host_->RemoveNodes(lost_); });
  }

  RecoveryHost* const host_;
  Survivors survivors_;
  const std::set<kv::NodeId> lost_;
  PlanSummary shown_;
  bool has_adopted_ = false;
  bool has_removed_ = false;
  bool is_finished_ = false;  // RemoveNodes has succeeded since the last adoption
};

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
  return RecoveryRun(host, std::move(survivors)).Run();
}

}  // namespace steno::cluster
