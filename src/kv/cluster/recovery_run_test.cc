#include "kv/cluster/recovery_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "kv/api/keys.h"

namespace steno::cluster {
namespace {

using ::testing::ElementsAre;

// Node 1 survives, and node 2 is lost. Its reports leave out the ranges that `is_missing` names.
class ScriptedHost final : public RecoveryHost {
 public:
  std::function<bool(char start, int ask)> is_missing;
  // The other members once a step has been taken, and whether they answer.
  std::map<kv::NodeId, bool> later_members;
  int failing_removals = 0;
  int64_t ask_ms = 0;
  bool has_leaders = true;
  // Until the first adoption, there is also a replica of [a, e) without a quorum.
  bool has_stale_replica = false;
  std::vector<std::string> steps;

  absl::Status Run() { return RunRecovery(this, *AskSurvivors()); }

 private:
  absl::StatusOr<Survivors> AskSurvivors() override {
    const std::vector<kv::Key> borders = {kv::Key(kv::keys::kGlobalMin), "a", "b", "c", "d", "e",
                                          kv::Key(kv::keys::kGlobalMax)};
    std::vector<ReportedReplica> replicas;
    for (size_t i = 0; i + 1 < borders.size(); ++i) {
      if (!adopted_.contains(borders[i]) && is_missing(borders[i][0], asks_)) continue;
      range::RangeDescriptor range{.id = kv::RangeId(i + 1), .span = {borders[i], borders[i + 1]}};
      range.replicas.push_back({kv::NodeId(1), raft::ReplicaId(1)});
      range.generation = 1;
      replicas.push_back({.range = range.id, .descriptor = range, .serves = has_leaders});
    }
    if (has_stale_replica && adopted_.empty()) {
      range::RangeDescriptor stale{.id = kv::RangeId(2), .span = {"a", "e"}};
      stale.replicas = {{kv::NodeId(1), raft::ReplicaId(1)}, {kv::NodeId(2), raft::ReplicaId(2)}};
      replicas.push_back({.range = stale.id, .descriptor = stale});
    }
    ++asks_;
    now_ms_ += ask_ms;
    std::set<kv::NodeId> members = {kv::NodeId(1), kv::NodeId(2)};
    std::map<kv::NodeId, std::vector<ReportedReplica>> reports = {{kv::NodeId(1), replicas}};
    for (const auto& [node, answers] : later_members) {
      if (steps.empty()) break;
      members.insert(node);
      if (answers) reports[node];
    }
    return Survivors::Of(std::move(members), reports, 0);
  }
  absl::Status CommitLog(kv::NodeId, kv::RangeId) override { return Record("commit"); }
  absl::Status Adopt(const std::vector<range::RangeDescriptor>& pieces) override {
    std::string step = "adopt";
    for (const range::RangeDescriptor& piece : pieces) {
      adopted_.insert(piece.span.start);
      step += " " + piece.span.start;
    }
    return Record(step);
  }
  absl::Status RemoveNodes(const std::set<kv::NodeId>&) override {
    return failing_removals-- > 0 ? absl::UnavailableError("no range") : Record("remove");
  }
  void ShowChangedPlan(const Survivors&) override { steps.emplace_back("show"); }
  void Pause(int64_t ms) override { now_ms_ += ms; }
  int64_t MonotonicMs() override { return now_ms_; }

  absl::Status Record(std::string step) {
    steps.push_back(std::move(step));
    return absl::OkStatus();
  }

  std::set<kv::Key> adopted_;
  int asks_ = 0;
  int64_t now_ms_ = 0;
};

TEST(RecoveryRun, DoesNotEmptyRangesThatSlowReportsMissInTurn) {
  ScriptedHost host;
  host.ask_ms = 5'000;
  host.is_missing = [](char start, int ask) {
    return start == 'a' || (ask < 6 && start == "ce"[ask % 2]);
  };
  EXPECT_EQ(host.Run(), absl::OkStatus());
  EXPECT_THAT(host.steps, ElementsAre("show", "adopt a", "remove"));
}

TEST(RecoveryRun, ShowsAndRecoversRangesThatAreLostLater) {
  ScriptedHost host;
  host.is_missing = [&host](char start, int) {
    return start == 'a' || (start == 'c' && !host.steps.empty());
  };
  EXPECT_EQ(host.Run(), absl::OkStatus());
  EXPECT_THAT(host.steps, ElementsAre("adopt a", "remove", "show", "adopt c", "remove"));
}

TEST(RecoveryRun, LeavesTheRangesOfAnotherNodeThatFallsSilent) {
  ScriptedHost host;
  host.later_members = {{kv::NodeId(3), false}};
  host.is_missing = [&host](char start, int) {
    return start == 'a' || (start == 'c' && !host.steps.empty());
  };
  EXPECT_TRUE(absl::IsUnavailable(host.Run()));
  EXPECT_THAT(host.steps, ElementsAre("adopt a", "remove"));
}

TEST(RecoveryRun, SucceedsBesideASilentNodeThatHoldsNothing) {
  ScriptedHost host;
  host.later_members = {{kv::NodeId(3), false}};
  host.is_missing = [](char start, int) { return start == 'a'; };
  EXPECT_EQ(host.Run(), absl::OkStatus());
}

TEST(RecoveryRun, RepeatsTheRemovalUnlessTheNodeHasReturned) {
  for (const bool returns : {false, true}) {
    ScriptedHost host;
    host.later_members = {{kv::NodeId(2), returns}};
    host.failing_removals = 2;
    host.is_missing = [](char start, int) { return start == 'a'; };
    EXPECT_EQ(host.Run().code(), returns ? absl::StatusCode::kAborted : absl::StatusCode::kOk);
    EXPECT_EQ(host.steps.back(), returns ? "adopt a" : "remove");
  }
}

TEST(RecoveryRun, AdoptsThePiecesOfOneReplicaTogether) {
  ScriptedHost host;
  host.has_stale_replica = true;
  host.is_missing = [](char start, int) { return start == 'a' || start == 'c' || start == 'e'; };
  EXPECT_EQ(host.Run(), absl::OkStatus());
  EXPECT_THAT(host.steps, ElementsAre("adopt a c", "adopt e", "remove"));
}

TEST(RecoveryRun, FailsIfARangeGetsNoLeader) {
  ScriptedHost host;
  host.has_leaders = false;
  host.is_missing = [](char start, int) { return start == 'a'; };
  EXPECT_TRUE(absl::IsUnavailable(host.Run()));
  EXPECT_THAT(host.steps, ElementsAre("adopt a", "remove"));
}

}  // namespace
}  // namespace steno::cluster
