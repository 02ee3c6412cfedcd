// Tables with different num_replicas that are written together, and the loss of nodes.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "kv/api/keys.h"
#include "server/services/health_service.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

// The parameter is the number of network delays between the start of the last commit and the loss.
class MixedFactors : public ThreeNodesTest, public testing::WithParamInterface<int> {
 protected:
  static constexpr int64_t kDelayUs = 5'000;

  void CreateTables(int weak, int strong) {
    network_.SetWeather({.delay_min_us = kDelayUs, .delay_max_us = kDelayUs});
    while (cluster_.size() < strong) cluster_.AddMachine();
    Sql(0, fmt::format("CREATE TABLE weak (id int PRIMARY KEY) WITH (num_replicas = {})", weak));
    Sql(0, fmt::format("CREATE TABLE strong (id serial PRIMARY KEY) WITH (num_replicas = {})",
                       strong));
    Wait(30 * kNsPerSecond);
    ASSERT_EQ(std::ssize(NodesOf("weak")), weak);
    ASSERT_EQ(std::ssize(NodesOf("strong")), strong);
  }
  std::vector<int> NodesOf(const std::string& table) {
    const kv::Key key = kv::keys::TableSpan(kv::keys::InDefaultTablespace(std::stoull(
                                                Sql(0, "SELECT '" + table + "'::regclass::int"))))
                            .start;
    std::vector<int> nodes;
    for (int n = 0; n < cluster_.size(); ++n) {
      for (const store::RangeStatus& range : cluster_.Statuses(n)) {
        if (range.descriptor.span.Contains(key)) nodes.push_back(n);
      }
    }
    return nodes;
  }

  // Loses the nodes while the first of them commits to both tables.
  void ExpectStrongTableSurvives(const std::vector<int>& lost) {
    const std::string both = "INSERT INTO weak VALUES ({0}); INSERT INTO strong VALUES (-{0})";
    for (int id = 1; id <= 3; ++id) {
      ASSERT_EQ(Sql(lost[0], fmt::format(fmt::runtime(both), id)), "INSERT 0 1");
    }
    Sql(lost[0], "BEGIN; " + fmt::format(fmt::runtime(both), 4));
    const auto last = Start(lost[0], "COMMIT");
    Wait(GetParam() * kDelayUs * 1000);
    const int acknowledged = *last == "COMMIT" ? 4 : 3;
    for (const int n : lost) cluster_.Crash(n, CrashKind::kProcess);
    int survivor = 0;
    while (!cluster_.running(survivor)) ++survivor;
    Wait(3 * kNsPerSecond);
    const int64_t began_ns = scheduler_.now_ns();
    const std::string rows = Sql(survivor, "SELECT count(*) FROM strong");
    EXPECT_TRUE(rows == "4" || rows == std::to_string(acknowledged)) << rows;
    EXPECT_EQ(Sql(survivor, "INSERT INTO strong DEFAULT VALUES"), "INSERT 0 1");
    EXPECT_LT(scheduler_.now_ns() - began_ns, 5 * kNsPerSecond);

    Wait(30 * kNsPerSecond);
    EXPECT_GT(UnavailableRanges(survivor), 0);

    for (const int n : lost) cluster_.Restart(n);
    Wait(15 * kNsPerSecond);
    EXPECT_EQ(Sql(survivor, "SELECT count(*) FROM weak"), rows);
    for (int n = 0; n < cluster_.size(); ++n) EXPECT_EQ(UnavailableRanges(n), 0);
  }

  static Task<void> CountUnavailable(server::Node* node, std::optional<size_t>* count) {
    *count = (co_await server::AssessCluster(node)).CountUnavailable();
  }
  size_t UnavailableRanges(int n) {
    std::optional<size_t> count;
    cluster_.SpawnClient(n, CountUnavailable(&cluster_.node(n), &count));
    while (!count.has_value()) scheduler_.RunNext();
    return *count;
  }
};

TEST_P(MixedFactors, ThreeReplicasBesideOne) {
  ASSERT_NO_FATAL_FAILURE(CreateTables(1, 3));
  ExpectStrongTableSurvives(NodesOf("weak"));
}

TEST_P(MixedFactors, FiveReplicasBesideThree) {
  ASSERT_NO_FATAL_FAILURE(CreateTables(3, 5));
  const std::vector<int> nodes = NodesOf("weak");
  ExpectStrongTableSurvives({nodes[0], nodes[1]});
}

using LostRange = MixedFactors;

TEST_F(LostRange, DoesNotKeepItsTableFromBeingDropped) {
  // A new slot then has tables on both sides of the lost range.
  Sql(0, "CREATE TABLE earlier (id int)");
  ASSERT_NO_FATAL_FAILURE(CreateTables(1, 3));
  ASSERT_EQ(Sql(0, "INSERT INTO weak VALUES (1); INSERT INTO strong VALUES (1)"), "INSERT 0 1");
  const int lost = NodesOf("weak")[0];
  const int survivor = lost == 0 ? 1 : 0;
  cluster_.Lose(lost);
  EXPECT_EQ(Sql(survivor, "DROP TABLE weak"), "DROP TABLE");
  EXPECT_EQ(
      Sql(survivor, "SELECT slot_name FROM pg_create_logical_replication_slot('s', 'wal2json')"),
      "s");
  EXPECT_EQ(Sql(survivor, "CREATE TABLE weak (id int); INSERT INTO weak VALUES (2)"), "INSERT 0 1");
  EXPECT_EQ(Sql(survivor, "SELECT count(*) FROM pg_logical_slot_get_changes('s', NULL, NULL)"),
            "1");
}

INSTANTIATE_TEST_SUITE_P(Delays, MixedFactors, testing::Values(2, 4, 6, 8, 12));

// What happens to the replica's old node while the new one is down.
enum class OldNode : uint8_t { kRuns, kRestartsAfterFlush, kRestartsAlone };

class MoveOfOnlyReplica : public ThreeNodesTest, public testing::WithParamInterface<OldNode> {
 protected:
  std::optional<store::RangeStatus> ReplicaOn(int n, const kv::Key& key) {
    for (const store::RangeStatus& range : cluster_.Statuses(n)) {
      if (range.descriptor.span.Contains(key)) return range;
    }
    return std::nullopt;
  }
  static Task<void> Decommission(server::Node* node, kv::NodeId id) {
    EXPECT_TRUE((co_await node->registry().SetDecommissioning(id, true)).has_value());
  }
};

// The new voter crashes before it hears that the joint configuration has ended.
TEST_P(MoveOfOnlyReplica, SurvivesACrashAtItsEnd) {
  network_.SetWeather({.delay_min_us = 5'000, .delay_max_us = 5'000});
  cluster_.AddMachine();
  Sql(0, "CREATE TABLE t (id int PRIMARY KEY) WITH (num_replicas = 1)");
  ASSERT_EQ(Sql(0, "INSERT INTO t VALUES (7)"), "INSERT 0 1");
  Wait(30 * kNsPerSecond);
  const uint64_t table = std::stoull(Sql(0, "SELECT 't'::regclass::int"));
  const kv::Key key = kv::keys::TableSpan(kv::keys::InDefaultTablespace(table)).start;
  int source = 0;
  while (!ReplicaOn(source, key).value_or(store::RangeStatus()).leader) ++source;
  Run(source, Decommission(&cluster_.node(source), SimCluster::id(source)));

  const int64_t deadline_ns = scheduler_.now_ns() + 60 * kNsPerSecond;
  range::RangeDescriptor moved;
  do {
    ASSERT_LT(scheduler_.now_ns(), deadline_ns);
    Wait(kNsPerMs);
    moved = ReplicaOn(source, key).value_or(store::RangeStatus()).descriptor;
  } while (moved.FindNode(SimCluster::id(source)) != nullptr);
  ASSERT_EQ(std::ssize(moved.replicas), 1);
  const int target = SimCluster::machine(moved.replicas[0].node);
  cluster_.Crash(target, CrashKind::kProcess);
  Wait(kNsPerSecond);
  if (GetParam() == OldNode::kRestartsAfterFlush) {
    ASSERT_EQ(cluster_.Flush(source), absl::OkStatus());
    cluster_.Crash(source, CrashKind::kProcess);
  } else if (GetParam() == OldNode::kRestartsAlone) {
    for (const int n : cluster_.members()) {
      if (cluster_.running(n)) cluster_.Crash(n, CrashKind::kPowerCut);
    }
  }
  if (!cluster_.running(source)) cluster_.Restart(source);
  Wait(20 * kNsPerSecond);
  for (const int n : cluster_.members()) {
    if (!cluster_.running(n)) cluster_.Restart(n);
  }
  Wait(20 * kNsPerSecond);

  EXPECT_EQ(Sql(target, "SELECT id FROM t"), "7");
  EXPECT_FALSE(ReplicaOn(source, key).has_value());
}

INSTANTIATE_TEST_SUITE_P(Restarts, MoveOfOnlyReplica,
                         testing::Values(OldNode::kRuns, OldNode::kRestartsAfterFlush,
                                         OldNode::kRestartsAlone));

}  // namespace
}  // namespace steno::sim
