// Each seed draws a cluster and two incidents that last: faults, or operators' mistakes. A client
// at each node writes to all ranges. What `/health`, `steno node status` and `steno.problems`
// are computed from must agree with what that client gets, and no id may be issued twice.
//
// The nemesis cannot draw an older disk image or a recovery, because both may lose acknowledged
// writes beside its other faults. STENO_INCIDENT_SEED sets the first seed.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <cstdint>
#include <cstdlib>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/recovery_test_util.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

enum class Incident : uint8_t { kOlderImage, kClockAhead, kLink, kDisk, kDeadNode, kLostMajority };
// Any five but the last come first, and any five but the first come second. Consecutive seeds
// take the pairs in turn.
constexpr uint64_t kIncidentChoices = 5;

class Incidents : public ThreeNodesTest, public testing::WithParamInterface<uint64_t> {
 protected:
  // A statement that meets a fault takes up to 30 s (docs/guarantees.md).
  static constexpr int64_t kDisagreementNsMax = 35 * kNsPerSecond;

  struct Client {
    uint64_t life = 0;
    std::string failure;  // of its last write
    std::string problem;  // that its node has last reported
    int64_t answered_ns = 0;
    int64_t agreed_ns = 0;
  };

  // Four or five nodes make the zones unequal.
  Incidents()
      : ThreeNodesTest({.nodes = static_cast<int>(3 + GetParam() % 3),
                        .tuning = {},
                        .zones = 3,
                        .segment_bytes = 1 << 20,
                        .disks_fill = true}) {}
  ~Incidents() override { cluster_.CrashAll(); }

  void SetUp() override {
    ASSERT_EQ(Sql(0,
                  "CREATE TABLE t (part int, node int, n int, PRIMARY KEY (part, node));"
                  "CREATE TABLE issued (id bigserial)"),
              "CREATE TABLE");
    ASSERT_EQ(Sql(0, "ALTER TABLE t SPLIT AT VALUES (2), (3)"), "ALTER TABLE");
  }

  Task<void> Write(int n) {
    SqlConnection* const sql = cluster_.gateway(n, 0).sql;
    const std::string text = fmt::format(
        "INSERT INTO t SELECT part, {}, 0 FROM generate_series(1, 3) part ON CONFLICT (part, node) "
        "DO UPDATE SET n = t.n + 1; INSERT INTO issued DEFAULT VALUES RETURNING id",
        n);
    for (;;) {
      co_await Sleep(kNsPerSecond);
      if (!applications_run_) continue;
      SqlAnswer answer = co_await sql->Run(text);
      if (answer.has_value()) {
        const int64_t id = answer->Int(0, 0);
        EXPECT_TRUE(issued_.insert(id).second) << "id " << id << " is issued twice";
        durable_.insert(id);
      }
      // Inserts only read the catalog's range, which may serve reads while it cannot write.
      if (answer.has_value() && !clients_[n].problem.empty()) {
        const std::string comment =
            fmt::format("COMMENT ON TABLE issued IS '{}'", scheduler_.now_ns());
        answer = co_await sql->Run(comment);
      }
      clients_[n].failure = answer.has_value() ? "" : answer.error().message;
      clients_[n].answered_ns = scheduler_.now_ns();
    }
  }

  Task<void> Assess(int n) {
    for (;;) {
      const health::ClusterHealth health = co_await server::AssessCluster(&cluster_.node(n));
      std::string& problem = clients_[n].problem;
      problem = std::string(cluster_.node(n).CheckHealth().message());
      if (health.CountUnavailable() > 0) problem += "; ranges are unavailable";
      co_await Sleep(2 * kNsPerSecond);
    }
  }

  void Watch(int64_t seconds) {
    for (; seconds > 0; --seconds) {
      for (const int n : cluster_.members()) {
        if (cluster_.running(n)) Compare(n);
      }
      Wait(kNsPerSecond);
    }
  }

  void Compare(int n) {
    Client& client = clients_[n];
    if (client.life != cluster_.life(n)) {
      client = {.life = cluster_.life(n), .agreed_ns = scheduler_.now_ns()};
      cluster_.SpawnClient(n, Write(n));
      cluster_.SpawnClient(n, Assess(n));
    }
    if (scheduler_.now_ns() - client.answered_ns > 5 * kNsPerSecond) client.failure = "no answer";
    if (client.failure.empty() != client.problem.empty()) {
      if (scheduler_.now_ns() - client.agreed_ns <= kDisagreementNsMax) return;
      ADD_FAILURE() << fmt::format("n{} reports '{}', and its client gets '{}'", n + 1,
                                   client.problem, client.failure);
    }
    client.agreed_ns = scheduler_.now_ns();
  }

  int DrawRunning() {
    for (;;) {
      const int n = static_cast<int>(rng_.Below(cluster_.size()));
      if (cluster_.running(n)) return n;
    }
  }

  void Reboot(int n) {
    cluster_.Crash(n, CrashKind::kPowerCut);
    recovery_.Restart(n);
  }

  void Strike(Incident incident) {
    const int n = DrawRunning();
    switch (incident) {
      case Incident::kOlderImage:
        return StartFromOlderImage(n);
      case Incident::kClockAhead:
        return RunAnHourAhead(n);
      case Incident::kLink:
        return BreakLinkOf(n);
      case Incident::kDisk:
        return cluster_.SetDiskLevel(n,
                                     rng_.Chance(1, 2) ? DiskLevel::kFull : DiskLevel::kExhausted);
      case Incident::kDeadNode:
        return cluster_.Crash(n, CrashKind::kPowerCut);
      case Incident::kLostMajority:
        LoseMajority();
        return Recover();
    }
  }

  void StartFromOlderImage(int n) {
    cluster_.Crash(n, CrashKind::kProcess);
    cluster_.SaveImage(n);
    recovery_.Restart(n);
    Watch(rng_.Between(3, 10));
    cluster_.Crash(n, CrashKind::kProcess);
    // Until the others have all that it has acknowledged, a second fault may lose writes.
    Watch(5);
    cluster_.RestoreImage(n);
    recovery_.Restart(n);
  }

  void RunAnHourAhead(int n) {
    cluster_.clock(n).SetSkewUs(3'600'000'000);
    Watch(rng_.Between(1, 15));
    cluster_.clock(n).SetSkewUs(0);
  }

  void BreakLinkOf(int n) {
    const int other = static_cast<int>(n + rng_.Between(1, cluster_.size() - 1)) % cluster_.size();
    network_.Cut(SimCluster::id(n), SimCluster::id(other));
    if (rng_.Chance(1, 2)) network_.Cut(SimCluster::id(other), SimCluster::id(n));
  }

  // The survivors are cut off first, so that they miss writes, ids and perhaps a split.
  void LoseMajority() {
    int kept = DrawRunning();
    while (!cluster_.Status(kept).has_value()) kept = DrawRunning();
    std::set<int> doomed;
    while (std::ssize(doomed) <= cluster_.size() / 2) {
      const int n = static_cast<int>(rng_.Below(cluster_.size()));
      if (n != kept) doomed.insert(n);
    }
    for (const int n : cluster_.members()) {
      if (doomed.contains(n)) continue;
      for (const int other : doomed) {
        network_.Cut(SimCluster::id(n), SimCluster::id(other));
        network_.Cut(SimCluster::id(other), SimCluster::id(n));
      }
    }
    const int splitter = *doomed.begin();
    if (cluster_.running(splitter)) Start(splitter, "ALTER TABLE t SPLIT AT VALUES (2, 1)");
    Watch(rng_.Between(0, 8));
    for (const int n : doomed) cluster_.Lose(n);
    // As docs/scaling.md asks.
    applications_run_ = false;
    for (const int n : cluster_.members()) {
      if (!cluster_.running(n)) recovery_.Restart(n);
    }
    Wait(kRecoveryNs);
  }

  // The first run is interrupted, and the first incident may fail it too.
  void Recover() {
    const absl::StatusOr<bool> first = recovery_.Run(rng_.Between(1, 10));
    // The catalog may have left the survivors in the meantime.
    if (absl::IsDataLoss(first.status())) GTEST_SKIP() << first.status();
    Wait(rng_.Between(0, rng_.Chance(1, 2) ? 20 : 5'000) * kNsPerMs);
    if (rng_.Chance(1, 2)) Reboot(DrawRunning());
    EndIncidents();
    Wait(6 * kNsPerSecond);
    ASSERT_EQ(recovery_.Run().status(), absl::OkStatus())
        << Convergence(&scheduler_, &cluster_).DescribeReplicas();
    durable_.clear();
    applications_run_ = true;
    for (auto& [n, client] : clients_) client.agreed_ns = scheduler_.now_ns();
    Watch(10);
    // A needless run may repeat the last step, but must lose nothing.
    EXPECT_EQ(recovery_.Run().status(), absl::OkStatus());
    while (cluster_.members().size() < 3) cluster_.AddMachine();
  }

  void EndIncidents() {
    network_.MendAll();
    for (const int n : cluster_.members()) {
      cluster_.SetDiskLevel(n, DiskLevel::kRoomy);
      if (!cluster_.running(n)) recovery_.Restart(n);
    }
  }

  void ExpectRecovered() {
    for (const int n : cluster_.members()) {
      EXPECT_EQ(clients_[n].failure + clients_[n].problem, "") << "at n" << n + 1;
    }
    applications_run_ = false;
    Convergence convergence(&scheduler_, &cluster_);
    ASSERT_TRUE(convergence.WaitForReplicas(scheduler_.now_ns() + kRecoveryNs))
        << convergence.DescribeReplicas();
    const size_t durable = durable_.size();
    EXPECT_EQ(Sql(convergence.first(), fmt::format("SELECT count(*) FROM issued WHERE id IN ({})",
                                                   fmt::join(durable_, ", "))),
              std::to_string(durable));
    EXPECT_FALSE(recovery_.Run().value_or(true)) << "a healthy cluster was recovered";
    EXPECT_THAT(convergence.WaitForMap(), testing::IsEmpty());
    EXPECT_THAT(convergence.CompareReplicas(), testing::IsEmpty());
  }

  Rng rng_{GetParam()};
  SimRecovery recovery_{&scheduler_, &cluster_};
  bool applications_run_ = true;
  std::map<int, Client> clients_;
  std::set<int64_t> issued_;
  std::set<int64_t> durable_;  // those that no recovery may have lost
};

TEST_P(Incidents, HealthAgreesWithClientsAndTheClusterRecovers) {
  Watch(rng_.Between(5, 15));
  Strike(static_cast<Incident>(GetParam() % kIncidentChoices));
  Watch(rng_.Between(0, 10));
  Strike(static_cast<Incident>(1 + GetParam() / kIncidentChoices % kIncidentChoices));
  if (HasFatalFailure() || IsSkipped()) return;
  Watch(2 * kDisagreementNsMax / kNsPerSecond);
  EndIncidents();
  Watch(kRecoveryNs / kNsPerSecond);
  ExpectRecovered();
}

uint64_t FirstIncidentSeed() {
  const char* const seed = std::getenv("STENO_INCIDENT_SEED");
  return seed == nullptr ? 0 : std::stoull(seed);
}

INSTANTIATE_TEST_SUITE_P(Seeds, Incidents,
                         testing::Range(FirstIncidentSeed(),
                                        FirstIncidentSeed() + kIncidentChoices * kIncidentChoices),
                         testing::PrintToStringParamName());

}  // namespace
}  // namespace steno::sim
