#include "console/problems.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "console/headlines.h"
#include "console/problem_metric.h"

namespace steno::console {
namespace {

using health::RangeState;
using testing::HasSubstr;

constexpr int64_t kNow = 1'000'000'000;

// Three healthy nodes on hosts of their own, with two ranges.
ClusterReport HealthyCluster() {
  ClusterReport cluster;
  cluster.health.complete = true;
  health::RangeHealth range{
      .descriptor = {}, .state = RangeState::kHealthy, .voters_current = 3, .voters_wanted = 3};
  for (uint32_t id = 1; id <= 3; ++id) {
    cluster.nodes.push_back({.node = id,
                             .address = "n" + std::to_string(id) + ":5433",
                             .answers = true,
                             .version = "1.2",
                             .metrics = {{"steno_disk_free_bytes", 8e10},
                                         {"steno_disk_size_bytes", 1e11},
                                         {"steno_disk_reserve_bytes", 1e9},
                                         {"steno_engine_sst_bytes", 1e10},
                                         {"steno_backup_max_age_seconds", 1800},
                                         {"steno_backup_last_success_timestamp_seconds", kNow}}});
    range.descriptor.replicas.push_back({.node = kv::NodeId(id), .id = raft::ReplicaId(id)});
  }
  cluster.health.ranges = {range, range};
  cluster.health.ranges[0].descriptor.id = kv::RangeId(1);  // has the catalog
  return cluster;
}

void StopNode(uint32_t id, RangeState state, ClusterReport* cluster) {
  cluster->nodes[id - 1] = {.node = id, .address = cluster->nodes[id - 1].address};
  for (health::RangeHealth& range : cluster->health.ranges) {
    range.state = state;
    --range.voters_current;
    ++range.voters_down;
  }
}

std::string Problems(const ClusterReport& cluster) {
  std::string out;
  for (const Problem& problem : FindProblems(cluster, kNow)) out += problem.what + "\n";
  return out;
}

TEST(DescribeOutage, SaysSinceWhenAndWhatHappensToTheReplicas) {
  ClusterReport cluster = HealthyCluster();
  cluster.replace_after_s = 300;
  StopNode(3, RangeState::kUnderReplicated, &cluster);
  const auto describe = [&cluster] { return DescribeOutage(cluster.nodes[2], cluster); };
  cluster.nodes[2].unreachable_s = 120;
  EXPECT_EQ(describe(), "down for at least 2 minutes\nno spare node to replace it");
  cluster.nodes[2].was_heard = true;
  cluster.nodes.push_back({.node = 4, .answers = true});
  EXPECT_EQ(describe(), "down for 2 minutes\nreplicas are replaced in 3 minutes");
  cluster.replace_after_s = 0;
  EXPECT_EQ(describe(), "down for 2 minutes\nautomatic replacement is off");
}

TEST(Problems, AnApplicationThatDoesNotRetryIsCountedOverAllNodes) {
  ClusterReport cluster = HealthyCluster();
  const std::string report = EncodeReport("", UnretriedLine({"The shop", "ALTER IT", 1}), {});
  for (NodeReport& node : cluster.nodes) {
    EXPECT_TRUE(FindProblems(cluster, kNow).empty());
    ASSERT_TRUE(DecodeReport(report, &node));
  }
  const std::vector<Problem> problems = FindProblems(cluster, kNow);
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_THAT(problems[0].what, HasSubstr("The shop seems not to retry"));
  EXPECT_THAT(problems[0].remedy, HasSubstr("ALTER IT"));
}

TEST(FindProblems, ComparesTheLoginRulesOfNodesThatAnswer) {
  ClusterReport cluster = HealthyCluster();
  cluster.nodes[0].metrics["steno_login_rules_checksum"] = 7;
  cluster.nodes[1].metrics["steno_login_rules_checksum"] = 7;
  EXPECT_EQ(Problems(cluster),
            "The nodes have different login rules: none on node 3; one version on nodes 1, 2\n");
  StopNode(3, RangeState::kUnderReplicated, &cluster);
  EXPECT_THAT(Problems(cluster), testing::Not(HasSubstr("login rules")));
  cluster.nodes[1].metrics["steno_login_key_sources_failing"] = 1;
  EXPECT_THAT(Problems(cluster), HasSubstr("Node 2 cannot read the keys"));
}

TEST(DescribeOutage, ASpareNodeMustBeInTheRegions) {
  ClusterReport cluster = HealthyCluster();
  for (NodeReport& node : cluster.nodes) node.locality = "region=a";
  for (health::RangeHealth& range : cluster.health.ranges) range.descriptor.goal.regions = {"a"};
  StopNode(3, RangeState::kUnderReplicated, &cluster);
  cluster.nodes.push_back({.node = 4, .locality = "region=b", .answers = true});
  EXPECT_THAT(DescribeOutage(cluster.nodes[2], cluster), HasSubstr("no spare node"));
}

TEST(FindProblems, NamesAViolatedPlacement) {
  ClusterReport cluster = HealthyCluster();
  cluster.health.ranges[1].descriptor.id = kv::RangeId(2);
  cluster.health.ranges[1].violation = {kv::PlacementViolation::Kind::kTooFewVoters, "why"};
  EXPECT_EQ(Problems(cluster),
            "The placement of tablespace pg_default is not met by range 2 (too few voters: why)\n");
  monitor::Tables tables;
  AddHealthTables(cluster, kNow, &tables);
  EXPECT_THAT(tables["ranges"][1],
              testing::ElementsAre("2", "healthy", "", "3", "3", "", "{1,2,3}", "{NULL,NULL,NULL}",
                                   "{}", "too few voters: why", ""));
}

TEST(FindProblems, IsQuietIfAllIsWell) {
  EXPECT_EQ(Problems(HealthyCluster()), "");
}

TEST(FindProblems, ReportsADeadNodeAndItsReplicasOnce) {
  ClusterReport cluster = HealthyCluster();
  StopNode(3, RangeState::kUnderReplicated, &cluster);
  EXPECT_EQ(Problems(cluster), "Node 3 (n3:5433) is unreachable\n");
  EXPECT_THAT(FindProblems(cluster, kNow)[0].remedy, HasSubstr("2 ranges are short of a replica"));
  --cluster.health.ranges[0].voters_current;
  EXPECT_THAT(Problems(cluster), HasSubstr("\n1 replica is missing or behind\n"));
}

TEST(FindProblems, AdvisesOnlyADecommissionThatCanSucceed) {
  ClusterReport cluster = HealthyCluster();
  const auto remedy = [&cluster] { return FindProblems(cluster, kNow).back().remedy; };
  StopNode(3, RangeState::kUnderReplicated, &cluster);
  EXPECT_THAT(remedy(), HasSubstr("add a node and then run: steno node decommission 3"));
  cluster.nodes.push_back(cluster.nodes[0]);
  cluster.nodes.back().node = 4;
  EXPECT_THAT(remedy(), HasSubstr("lost: steno node decommission 3"));
  StopNode(2, RangeState::kNoQuorum, &cluster);
  EXPECT_EQ(remedy(), "Check its machine and its log, and restart it");
}

TEST(FindProblems, ReportsALostQuorumOnce) {
  ClusterReport cluster = HealthyCluster();
  StopNode(2, RangeState::kNoQuorum, &cluster);
  StopNode(3, RangeState::kNoQuorum, &cluster);
  cluster.nodes[0].not_serving = "no leader is known: a quorum is not reachable";
  EXPECT_EQ(Problems(cluster),
            "2 ranges are unavailable: no quorum\n"
            "Node 2 (n2:5433) is unreachable\nNode 3 (n3:5433) is unreachable\n");
  cluster.nodes[0].not_serving = "the clock is off";
  EXPECT_THAT(Problems(cluster), HasSubstr("is not serving SQL: the clock is off"));
}

TEST(FindProblems, DoesNotCallTheUnknownFine) {
  ClusterReport cluster = HealthyCluster();
  cluster.health.ranges[0].state = RangeState::kUnknown;
  EXPECT_EQ(Problems(cluster), "The state of 1 range is unknown\n");
  const std::vector<Tile> tiles = ClusterHeadlines(cluster, Timeline({}, {kNow - 600, kNow}));
  EXPECT_EQ(tiles[1].value, "?");
  EXPECT_EQ(tiles[1].kind, "warn");
  EXPECT_EQ(tiles[2].value, "–");
}

TEST(FindProblems, FollowsADiskUntilItIsFull) {
  ClusterReport cluster = HealthyCluster();
  NodeReport& node = cluster.nodes[0];
  node.metrics["steno_disk_free_bytes"] = 1e10;
  EXPECT_EQ(Problems(cluster), "The disk of node 1 has 10% left\n");
  EXPECT_THAT(FindProblems(cluster, kNow)[0].remedy, HasSubstr("TRUNCATE"));
  node.metrics["steno_disk_fill_bytes_per_second"] = 1.5e8;
  EXPECT_EQ(Problems(cluster),
            "The disk of node 1 is filling at 143 MiB/s, and will be full in 1 minute\n");
  node.metrics["steno_disk_free_bytes"] = 1e8;
  node.not_serving = "its disk is full and takes no writes";
  EXPECT_EQ(Problems(cluster), "The disk of node 1 is full, so writes are rejected there\n");
  EXPECT_THAT(FindProblems(cluster, kNow)[0].remedy, HasSubstr("--disk-reserve is 954 MiB"));
  EXPECT_EQ(ClusterHeadlines(cluster, Timeline({}, {kNow - 600, kNow}))[4].note,
            "9.3 GiB data, 95.4 MiB free");
}

TEST(FindProblems, DoesNotBlameStenoForASharedDisk) {
  ClusterReport cluster = HealthyCluster();
  for (NodeReport& node : cluster.nodes) {
    node.address = "localhost:" + std::to_string(node.node);
    node.metrics["steno_disk_free_bytes"] = 1e10;
    node.metrics["steno_engine_sst_bytes"] = 1 << 20;
  }
  EXPECT_EQ(Problems(cluster), "The disk of nodes 1, 2 and 3 has 10% left\n");
  EXPECT_THAT(FindProblems(cluster, kNow)[0].remedy, HasSubstr("data is only 3.0 MiB"));
}

TEST(FindProblems, TellsDisksOfOneHostAndSizeApartByTheirFreeSpace) {
  ClusterReport cluster = HealthyCluster();
  for (NodeReport& node : cluster.nodes) node.address = "localhost:" + std::to_string(node.node);
  cluster.nodes[1].metrics["steno_disk_free_bytes"] = 1e8;
  EXPECT_EQ(Problems(cluster), "The disk of node 2 is full, so writes are rejected there\n");
}

TEST(FindProblems, ReportsScheduledBackupsOnce) {
  ClusterReport cluster = HealthyCluster();
  cluster.nodes[1].metrics["steno_backup_failing"] = 1;
  EXPECT_EQ(Problems(cluster), "Scheduled backups report an error\n");
  for (NodeReport& node : cluster.nodes) {
    node.metrics["steno_backup_overdue_seconds"] = 30;
    node.metrics["steno_backup_last_success_timestamp_seconds"] = 0;
  }
  EXPECT_EQ(Problems(cluster), "Scheduled backups have fallen behind\n");
}

TEST(FindProblems, ExpectsBackupsAsOftenAsConfigured) {
  ClusterReport cluster = HealthyCluster();
  EXPECT_TRUE(FindProblems(cluster, kNow + 1800).empty());
  EXPECT_EQ(FindProblems(cluster, kNow + 1801).at(0).kind, "backup_old");
  for (NodeReport& node : cluster.nodes) {
    node.metrics["steno_backup_last_success_timestamp_seconds"] = 0;
    node.metrics["steno_process_start_time_seconds"] = kNow;
  }
  EXPECT_EQ(FindProblems(cluster, kNow).at(0).severity, Severity::kHint);
  EXPECT_EQ(FindProblems(cluster, kNow + 1801).at(0).severity, Severity::kWarning);
}

TEST(FindProblems, ReportsAnExpiredCertificateOnceAsCritical) {
  ClusterReport cluster = HealthyCluster();
  cluster.nodes[0].metrics["steno_certificate_expiry_timestamp_seconds"] = kNow - 1;
  cluster.nodes[0].not_serving = kCertificateHasExpired;
  EXPECT_EQ(Problems(cluster), "Node 1 (n1:5433) has a certificate that has expired\n");
  EXPECT_EQ(FindProblems(cluster, kNow).at(0).severity, Severity::kCritical);
}

TEST(ProblemMetric, CountsEachProblemOnceUntilItEnds) {
  metrics::Registry registry;
  ProblemMetric metric(&registry);
  const Problem disk{"disk_full", Severity::kCritical, "", ""};
  const Problem slot{"slot_lost", Severity::kWarning, "", ""};
  metric.SetReported({disk});
  metric.SetQueried({disk, slot, slot});
  EXPECT_THAT(registry.PrometheusText(), HasSubstr(R"({kind="disk_full",severity="critical"} 1)"));
  metric.SetReported({});
  EXPECT_THAT(registry.PrometheusText(), HasSubstr(R"({kind="disk_full",severity="critical"} 0)"));
  EXPECT_THAT(registry.PrometheusText(), HasSubstr(R"({kind="slot_lost",severity="warning"} 2)"));
}

TEST(FindProblems, NamesScheduledJobsThatFailOrAreOff) {
  ClusterReport cluster = HealthyCluster();
  cluster.nodes[1].metrics["steno_cron_jobs_failing"] = 2;
  cluster.nodes[2].metrics["steno_cron_paused"] = 1;
  EXPECT_EQ(Problems(cluster), "2 scheduled jobs are failing\nScheduled jobs are turned off\n");
}

TEST(FindProblems, NamesWhatNeedsMaintenance) {
  ClusterReport cluster = HealthyCluster();
  for (NodeReport& node : cluster.nodes) {
    node.metrics["steno_ca_certificate_expiry_timestamp_seconds"] = kNow + 20 * 86'400.0;
    node.metrics["steno_client_certificate_expiry_timestamp_seconds"] = kNow - 1;
    node.metrics["steno_backup_last_success_timestamp_seconds"] = 0;
    node.metrics["steno_subscriptions_failing"] = 1;
    node.metrics["steno_open_to_all"] = 1;
  }
  cluster.nodes[0].metrics["steno_certificate_expiry_timestamp_seconds"] = kNow + 86'400;
  cluster.nodes[1].version = "1.3";
  EXPECT_EQ(
      Problems(cluster),
      "Node 1 (n1:5433) has a certificate that expires in 1 day\n"
      "The CA certificate expires in 20 days\nA client certificate has expired\n"
      "The cluster runs with --insecure: anyone who can reach it can read and change all data\n"
      "1 subscription is failing\nNodes run different versions\nNo backup has been taken\n");
}

}  // namespace
}  // namespace steno::console
