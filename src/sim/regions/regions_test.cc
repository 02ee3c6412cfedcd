// Placement goals in a cluster over three regions: round trips, failures, and the checks of seeds.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "kv/api/keys.h"
#include "sim/regions/goal_checks.h"
#include "sim/regions/region_checks.h"
#include "sim/regions/regions_test_util.h"
#include "sim/run.h"

namespace steno::sim {
namespace {

class WatchedRegions : public ThreeRegionsTest {
 protected:
  static ClusterOptions Watched(int nodes) {
    ClusterOptions options = InRegions(nodes);
    options.tuning.home_stable_ns = 3 * kNsPerSecond;
    options.tuning.sizes.scan_rows = 16;  // so that a scan of 50 rows is a long one
    options.merge_after_ms = 0;
    options.dropped_rows = {.delay_ns = 0, .collect_every_ns = kNsPerSecond};
    return options;
  }
  explicit WatchedRegions(const ClusterOptions& options) : ThreeRegionsTest(options) {
    checks_.Start();
  }
  ~WatchedRegions() override { EXPECT_THAT(found_, testing::IsEmpty()); }

  kv::TablespaceId IdOf(const std::string& tablespace) {
    return static_cast<kv::TablespaceId>(
        std::stoul(Sql(0, "SELECT oid FROM pg_tablespace WHERE spcname = '" + tablespace + "'")));
  }
  // The first range of the tablespace, as its leader knows it.
  kv::RangeInfo RangeOf(kv::TablespaceId id) {
    for (const int n : cluster_.members()) {
      for (const store::RangeStatus& status : cluster_.Statuses(n)) {
        const kv::Key start = kv::keys::TablespaceSpan(id).start;
        if (!status.leader || !status.descriptor.span.Contains(start)) continue;
        return status.descriptor.Info(SimCluster::id(n));
      }
    }
    ADD_FAILURE() << "nobody leads tablespace " << id;
    return {};
  }
  std::vector<std::string> WaitForGoals(int64_t seconds) {
    return checks_.WaitForGoals(scheduler_.now_ns() + seconds * kNsPerSecond);
  }
  void Fill(const std::string& table, const std::string& tablespace) {
    Must(0, fmt::format("CREATE TABLE {} (id int PRIMARY KEY, n int, note text) TABLESPACE {}",
                        table, tablespace));
    Must(0,
         fmt::format("INSERT INTO {} SELECT i, 0, 'private' FROM generate_series(1, 50) i", table));
  }

  std::vector<std::string> found_;
  RegionChecks checks_{&scheduler_, &network_, &cluster_,
                       [this](std::string what) { found_.push_back(std::move(what)); }};
};

// Node 0 is at the home of `here`. The catalog is led in another region.
class TripsBetweenRegions : public WatchedRegions, public testing::WithParamInterface<const char*> {
 protected:
  TripsBetweenRegions() : WatchedRegions(Watched(9)) {
    const auto create = [this](const char* name, const char* home, const char* survive) {
      Must(0, fmt::format("CREATE TABLESPACE {} WITH (home = '{}', survive = '{}')", name, home,
                          survive));
    };
    Must(0, "ALTER TABLESPACE pg_default SET (home = 'r0')");
    create("here", "r1", GetParam());
    create("abroad", "r2", GetParam());
    create("unlike", "r1", of_region_ ? "zone" : "region");
    Must(0, "CREATE TABLESPACE reference WITH (local_reads = 'fresh')");
    Fill("t", "here");
    Fill("distant", "abroad");
    Fill("other", "unlike");
    Fill("rate", "reference");
    Must(0, "ALTER TABLE t SPLIT AT VALUES (40)");
    Must(0,
         "CREATE TABLE sale (rate int REFERENCES rate, id uuid PRIMARY KEY DEFAULT uuidv7())"
         " TABLESPACE here");
    Must(0,
         "CREATE TABLE p (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);"
         "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10) TABLESPACE here;"
         "CREATE TABLE p2 PARTITION OF p DEFAULT TABLESPACE abroad;"
         "INSERT INTO p VALUES (1, 0), (11, 0)");
    here_ = IdOf("here");
    MoveApart();
  }

  int64_t WarmTrips(int n, const std::string& text, const std::string& expected) {
    const kv::NodeId leaseholder = RangeOf(here_).leaseholder;
    WarmUp(n, text);
    const int64_t trips = TripsOf(n, text, expected);
    if (RangeOf(here_).leaseholder == leaseholder) return trips;
    // The lease has moved within its home, which costs the next request a redirect.
    WarmUp(n, text);
    return TripsOf(n, text, expected);
  }
  int64_t TripsOfCommitWith(const std::string& table) {
    const std::string writes = fmt::format(
        "BEGIN; UPDATE t SET n = 1 WHERE id = 1; UPDATE {} SET n = 1 WHERE id = 1", table);
    WarmUp(0, writes + "; COMMIT");
    Must(0, writes);
    return TripsOf(0, "COMMIT", "COMMIT");
  }

  const bool of_region_ = std::string(GetParam()) == "region";
  kv::TablespaceId here_ = 0;
};

TEST_P(TripsBetweenRegions, StayWithinTheirTargets) {
  const int64_t of_quorum = of_region_ ? 1 : 0;
  const std::string read = "SELECT id FROM t WHERE id = 2";
  const std::string update = "UPDATE t SET n = n + 1 WHERE id = 2";
  const std::vector<std::pair<std::string, std::string>> reads = {
      {read, "2"},
      {"SELECT count(note) FROM t WHERE id < 40", "39"},
      {"SELECT count(note) FROM t", "50"}};
  for (const auto& [text, result] : reads) EXPECT_EQ(WarmTrips(0, text, result), 0) << text;
  Wait(30 * kNsPerSecond);
  for (const auto& [text, result] : reads) EXPECT_EQ(TripsOf(0, text, result), 0) << text;

  EXPECT_EQ(WarmTrips(0, update, "UPDATE 1"), of_quorum);
  EXPECT_EQ(WarmTrips(0, "UPDATE t SET n = n + 1 WHERE id IN (3, 45)", "UPDATE 2"), of_quorum);
  EXPECT_EQ(WarmTrips(0, "INSERT INTO sale VALUES (1)", "INSERT 0 1"), of_quorum);
  EXPECT_LE(TripsOfCommitWith("distant"), 1 + of_quorum);
  EXPECT_LE(TripsOfCommitWith("other"), 2);

  for (const int n : {1, 4, 7}) {
    SCOPED_TRACE(n);
    EXPECT_EQ(WarmTrips(n, read, "2"), 1);
    const bool has_voter = std::ranges::count(RangeOf(here_).replicas, SimCluster::id(n)) > 0;
    EXPECT_EQ(WarmTrips(n, update, "UPDATE 1"), has_voter ? 1 : 1 + of_quorum);
    EXPECT_LE(WarmTrips(n, "UPDATE p SET n = n + 1 WHERE id = 1", "UPDATE 1"), 1 + of_quorum);
  }
  EXPECT_EQ(WarmTrips(2, "SELECT count(n) FROM p", "2"), 1) << "both homes are asked at once";
}

INSTANTIATE_TEST_SUITE_P(Survive, TripsBetweenRegions, testing::Values("zone", "region"));

class LostRegion : public WatchedRegions, public testing::WithParamInterface<int> {
 protected:
  LostRegion() : WatchedRegions(Watched(GetParam())) {}
};

TEST_P(LostRegion, NothingIsLostAndLeasesReturnHome) {
  Must(0, "ALTER TABLESPACE pg_default SET (home = 'r2', survive = 'region')");
  Fill("t", "pg_default");
  MoveApart();
  const std::string update = "UPDATE t SET n = n + 1 WHERE id = 1";
  WarmUp(0, update);
  Must(1, update);
  for (int n = 1; n < cluster_.size(); n += 3) cluster_.Crash(n, CrashKind::kPowerCut);
  // Usually under two seconds. If only a quorum survives, two candidates split the vote, and each
  // further election adds about one second.
  EXPECT_LT(TripsOf(0, update, "UPDATE 1") * kTripNs, 5 * kNsPerSecond);
  EXPECT_EQ(Sql(2, "SELECT sum(n) FROM t"), "5");
  EXPECT_THAT(WaitForGoals(0), testing::Contains(testing::HasSubstr("outside r2")));

  for (int n = 1; n < cluster_.size(); n += 3) cluster_.Restart(n);
  EXPECT_THAT(WaitForGoals(30), testing::IsEmpty());
  WarmUp(1, "SELECT sum(n) FROM t");
  EXPECT_EQ(TripsOf(1, "SELECT sum(n) FROM t", "5"), 0);
}

// With three voters, and with five.
INSTANTIATE_TEST_SUITE_P(Nodes, LostRegion, testing::Values(3, 6));

// Only node 2 is outside the regions of `eu`.
class ConfinedRows : public WatchedRegions {
 protected:
  static ClusterOptions WithRepairs() {
    ClusterOptions options = Watched(4);
    options.replace_after_ns = 4 * kNsPerSecond;
    options.runs_all_jobs = true;
    return options;
  }
  ConfinedRows() : WatchedRegions(WithRepairs()) {
    Must(0, "CREATE TABLESPACE eu WITH (regions = 'r1,r2')");
    eu_ = IdOf("eu");
    checks_.watch().Confine(eu_, {"r1", "r2"});
    checks_.watch().ConfineText("private", {"r1", "r2"});
    Fill("t", "eu");
  }

  kv::TablespaceId eu_ = 0;
};

TEST_F(ConfinedRows, ARepairWaitsForANodeInTheirRegions) {
  cluster_.Lose(3);
  Wait(15 * kNsPerSecond);
  Must(2, "UPDATE t SET n = 1");
  EXPECT_THAT(RangeOf(eu_).replicas, testing::Not(testing::Contains(SimCluster::id(2))));
  Convergence convergence(&scheduler_, &cluster_);
  EXPECT_THAT(convergence.WaitForPlacement(), testing::IsEmpty());

  cluster_.AddMachine();
  EXPECT_THAT(convergence.WaitForPlacement(), testing::IsEmpty());
  EXPECT_THAT(WaitForGoals(30), testing::IsEmpty());
  EXPECT_THAT(RangeOf(eu_).replicas, testing::UnorderedElementsAre(
                                         SimCluster::id(0), SimCluster::id(1), SimCluster::id(4)));
}

TEST_F(ConfinedRows, StreamsBuildsRewritesAndDropsKeepThemThere) {
  Must(2, "SELECT pg_create_logical_replication_slot('s', 'test_decoding')");
  for (const char* text :
       {"UPDATE t SET n = 1", "CREATE INDEX ON t (n)", "CREATE INDEX CONCURRENTLY ON t (id, n)",
        "ALTER TABLE t ALTER n TYPE text", "ANALYZE t", "UPDATE t SET n = '2'"}) {
    Must(2, text);
  }
  EXPECT_EQ(Sql(2,
                "SELECT count(*) FROM pg_logical_slot_get_changes('s', NULL, NULL)"
                " WHERE data LIKE '%UPDATE%private%'"),
            "100");
  for (const char* text :
       {"SELECT pg_drop_replication_slot('s')", "DROP TABLE t", "DROP TABLESPACE eu"}) {
    Must(2, text);
  }
  EXPECT_THAT(WaitForGoals(30), testing::IsEmpty());
  EXPECT_THAT(Convergence(&scheduler_, &cluster_).WaitForPlacement(), testing::IsEmpty());
  EXPECT_GT(cluster_.counters()["confined rows seen in a log entry"], 0U);
}

TEST_F(ConfinedRows, NoneIsWrittenOutsideOnceTheRegionsAreNarrowed) {
  Must(0, "CREATE TABLESPACE wide WITH (local_reads = 'fresh')");
  Must(0, "CREATE TABLE w (note text) TABLESPACE wide; INSERT INTO w VALUES ('public')");
  Must(2, "ALTER TABLESPACE wide SET (regions = 'r1,r2')");
  Must(2, "UPDATE w SET note = 'private'");
  Wait(20 * kNsPerSecond);
  checks_.watch().Confine(IdOf("wide"), {"r1", "r2"});
  checks_.watch().LookAtEngines();
}

// The leaseholder is cut off from both followers, so that only node 2 can relay.
TEST_F(ConfinedRows, TheyTakeNoDetourOutside) {
  Wait(5 * kNsPerSecond);
  const kv::RangeInfo range = RangeOf(eu_);
  for (const kv::NodeId node : range.replicas) {
    if (node == range.leaseholder) continue;
    network_.Cut(node, range.leaseholder);
    network_.Cut(range.leaseholder, node);
  }
  Wait(6 * kNsPerSecond);
  EXPECT_EQ(cluster_.node(SimCluster::machine(range.leaseholder)).relayed_peers(), 2U);
  for (const int n : cluster_.members()) Must(n, "UPDATE t SET n = n + 1 WHERE id = 1");
  EXPECT_NE(RangeOf(eu_).leaseholder, range.leaseholder);
  network_.MendAll();
  EXPECT_THAT(Convergence(&scheduler_, &cluster_).WaitForPlacement(), testing::IsEmpty());
}

TEST_F(ConfinedRows, TheyTakeADetourInside) {
  // Node 2 has a lower id than node 3, and could relay too.
  network_.Cut(SimCluster::id(0), SimCluster::id(1));
  network_.Cut(SimCluster::id(1), SimCluster::id(0));
  Wait(6 * kNsPerSecond);
  Must(0, "UPDATE t SET n = 1");
  Wait(2 * kNsPerSecond);
  std::set<uint64_t> applied;
  for (const int n : {0, 1, 3}) {
    for (const store::RangeStatus& status : cluster_.Statuses(n)) {
      if (status.range == RangeOf(eu_).id) applied.insert(status.applied);
    }
  }
  EXPECT_THAT(applied, testing::SizeIs(1));
}

TEST_F(ConfinedRows, TheWatchFindsThemOutside) {
  Must(0, "ALTER TABLESPACE eu SET (regions = 'r0,r1')");
  Must(0, "UPDATE t SET n = 1");
  Wait(kNsPerSecond);
  for (const char* what :
       {"n3 in r0 receives /table/.* in a snapshot", "n3 in r0 receives /table/.* in a log entry",
        "n3 in r0 receives private in a log entry", "n3 in r0 stores /table/"}) {
    EXPECT_THAT(found_, testing::Contains(testing::ContainsRegex(what)));
  }
  found_.clear();
}

class NonVoters : public WatchedRegions {
 protected:
  NonVoters() : WatchedRegions(Watched(7)) {}
};

TEST_F(NonVoters, NeitherMakeNorBreakAQuorum) {
  Must(0, "ALTER TABLESPACE pg_default SET (home = 'r2')");
  Must(0, "CREATE TABLESPACE s WITH (home = 'r1', survive = 'zone', local_reads = 'stale')");
  Fill("t", "s");
  const kv::RangeInfo range = RangeOf(IdOf("s"));
  ASSERT_EQ(range.non_voters.size(), 2U);
  const int leader = SimCluster::machine(range.leaseholder);
  std::vector<kv::NodeId> followers = range.replicas;
  std::erase(followers, range.leaseholder);
  const auto status = [&] {
    const std::vector<store::RangeStatus> all = cluster_.Statuses(leader);
    const auto found = std::ranges::find(all, range.id, &store::RangeStatus::range);
    return found == all.end() ? store::RangeStatus() : *found;
  };
  WarmUp(leader, "UPDATE t SET n = n + 1 WHERE id = 1");
  ASSERT_TRUE(status().leader);

  // Three of five replicas get the entry.
  for (const kv::NodeId node : followers) network_.Cut(range.leaseholder, node);
  const auto update = Start(leader, "UPDATE t SET n = n + 1 WHERE id = 1");
  Wait(300 * kNsPerMs);
  EXPECT_GT(status().last_index, status().commit);
  EXPECT_EQ(*update, "");
  network_.MendAll();
  while (update->empty()) scheduler_.RunNext();
  EXPECT_EQ(*update, "UPDATE 1");

  // Two of five are left.
  cluster_.Crash(SimCluster::machine(followers.at(0)), CrashKind::kProcess);
  for (const kv::NodeId node : range.non_voters) {
    for (const kv::NodeId voter : range.replicas) network_.Cut(voter, node);
  }
  EXPECT_EQ(Sql(leader, "UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n"), "5");
  EXPECT_GT(cluster_.counters()["commits checked beside non-voters"], 0U);
}

// Voters on nodes 1 to 3, and non-voters on nodes 4 and 5.
range::RangeDescriptor WithTwoNonVoters() {
  range::RangeDescriptor descriptor;
  descriptor.id = kv::RangeId(2);
  descriptor.span = kv::keys::TablespaceSpan(16400);
  descriptor.goal = {.home = "r1", .local_reads = kv::LocalReadMode::kFresh};
  for (uint32_t i = 1; i <= 5; ++i) {
    descriptor.replicas.push_back(
        {.node = kv::NodeId(i), .id = raft::ReplicaId(i), .learner = i > 3, .non_voter = i > 3});
  }
  return descriptor;
}

TEST(QuorumCheck, FindsNonVotersThatCount) {
  store::RangeStatus leader;
  leader.descriptor = WithTwoNonVoters();
  leader.range = leader.descriptor.id;
  leader.leader_node = kv::NodeId(1);
  QuorumCheck check;
  // Commits one entry, which only the nodes up to `voters` and the non-voters have.
  const auto commit_with = [&](uint32_t voters) {
    leader.applied = ++leader.commit;
    return check.Look({leader}, [&](kv::NodeId node, kv::RangeId) {
      return std::optional<uint64_t>(node.value() <= voters || node.value() > 3 ? leader.commit
                                                                                : 0);
    });
  };
  EXPECT_THAT(commit_with(3), testing::IsEmpty());
  EXPECT_THAT(commit_with(2), testing::IsEmpty());
  EXPECT_THAT(commit_with(1), testing::ElementsAre(testing::HasSubstr("with 1 of the voters")));
  leader.leader_node = kv::NodeId(4);
  EXPECT_THAT(commit_with(3), testing::ElementsAre(testing::HasSubstr("a non-voter leads")));
}

TEST(GoalChecks, FindWhatTheNodesWouldAllow) {
  StayingNodes nodes;
  std::set<kv::NodeId> holders;
  for (uint32_t i = 1; i <= 5; ++i) {
    nodes[kv::NodeId(i)] = fmt::format("region=r{},zone={}", i % 3, i);
    holders.insert(kv::NodeId(i));
  }
  range::RangeDescriptor range = WithTwoNonVoters();
  const auto why = [&](uint32_t leader) {
    return WhyMisplaced(range, kv::NodeId(leader), range.goal, nodes).value_or("");
  };
  EXPECT_TRUE(HasItsReplicas(range, holders, nodes));
  EXPECT_EQ(why(1), "");
  EXPECT_THAT(why(2), testing::HasSubstr("its lease is on node 2"));
  EXPECT_TRUE(WhyMisplaced(range, kv::NodeId(1), {}, nodes).has_value());
  range.goal.local_reads = kv::LocalReadMode::kNone;
  EXPECT_EQ(why(1), "it has a non-voter for nothing");

  // Node 3 is lost. It can be replaced, unless only r0 and r1 are allowed.
  range.replicas.resize(3);
  nodes.erase(kv::NodeId(3));
  holders = {kv::NodeId(1), kv::NodeId(2)};
  EXPECT_FALSE(HasItsReplicas(range, holders, nodes));
  EXPECT_NE(why(1), "");
  range.goal.regions = {"r0", "r1"};
  EXPECT_FALSE(HasItsReplicas(range, holders, nodes)) << "node 4 is allowed, and has no voter";
  range.replicas[1].node = kv::NodeId(4);
  EXPECT_TRUE(HasItsReplicas(range, {kv::NodeId(1), kv::NodeId(4)}, nodes));
  EXPECT_EQ(why(1), "");
}

TEST(Sim, FindsStaleReadsOfFreshTables) {
  InitLog({.level = LogLevel::kOff});
  const SimOptions options = {
      .ops = 100, .faults = {"none"}, .workloads = {"sql_regions_stale"}, .print = false};
  EXPECT_THAT(RunSeed(options, 1).violations,
              testing::Contains(testing::HasSubstr("a rate is not linearizable")));
}

}  // namespace
}  // namespace steno::sim
