#include "console/node_report.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace steno::console {
namespace {

constexpr int64_t kNow = 1'000'000'000;

constexpr char kHealthy[] =
    "# HELP steno_serving 1\n"
    "# TYPE steno_serving gauge\n"
    "steno_serving 1\n"
    "steno_build_info{version=\"1.2\"} 1\n"
    "steno_disk_free_bytes 8e10\n"
    "steno_disk_size_bytes 1e11\n"
    "steno_certificate_expiry_timestamp_seconds 1.1e9\n"
    "steno_backup_last_success_timestamp_seconds 999990000\n"
    "steno_sql_latency_seconds_bucket{le=\"1\"} 5\n";

NodeReport Node(const std::string& more = "", const std::string& not_serving = "") {
  NodeReport report{.node = 1, .address = "a:5433"};
  EXPECT_TRUE(DecodeReport(EncodeReport(not_serving, kHealthy + more, {"W 1", "W 2"}), &report));
  return report;
}

std::string Problems(const std::vector<NodeReport>& nodes) {
  std::string out;
  for (const Problem& problem : FindProblems(nodes, kNow)) out += problem.what + "\n";
  return out;
}

TEST(NodeReport, ComesThrough) {
  const NodeReport report = Node();
  EXPECT_TRUE(report.answers);
  EXPECT_EQ(report.version, "1.2");
  EXPECT_EQ(report.Get("steno_disk_size_bytes"), 1e11);
  EXPECT_EQ(report.Get("steno_sql_latency_seconds_bucket"), 0);
  EXPECT_EQ(report.warnings, (std::vector<std::string>{"W 1", "W 2"}));
  NodeReport damaged;
  EXPECT_FALSE(DecodeReport("", &damaged));
  EXPECT_FALSE(DecodeReport("\x02", &damaged));
}

TEST(FindProblems, IsQuietWhereAllIsWell) {
  EXPECT_EQ(Problems({Node(), Node()}), "");
}

TEST(FindProblems, NamesEach) {
  EXPECT_EQ(Problems({Node("steno_ranges_unavailable 1\nsteno_range_replicas_missing 2\n")}),
            "Some ranges are unavailable\n2 replicas are missing or behind\n");
  EXPECT_EQ(Problems({Node("", "the clock is off")}),
            "Node 1 (a:5433) is not serving SQL: the clock is off\n");
  EXPECT_EQ(Problems({Node(), NodeReport{.node = 2, .address = "b:5433"}}),
            "Node 2 (b:5433) is unreachable\n");
  NodeReport full = Node();
  full.metrics["steno_disk_free_bytes"] = 1e10;
  full.metrics["steno_certificate_expiry_timestamp_seconds"] = kNow + int64_t{86'400} * 3;
  full.metrics["steno_backup_last_success_timestamp_seconds"] = 0;
  EXPECT_EQ(Problems({full}),
            "Node 1 (a:5433) has 10% of its disk left\n"
            "Node 1 (a:5433) has a certificate that expires in 3 days\n"
            "No backup has been taken\n");
  NodeReport newer = Node();
  newer.version = "1.3";
  EXPECT_EQ(Problems({Node(), newer}), "Nodes run different versions\n");
}

TEST(FindProblems, PutsADeadNodeFirstAndMergesWhatAllShare) {
  const NodeReport open = Node("steno_open_to_all 1\nsteno_range_replicas_missing 1\n");
  EXPECT_EQ(
      Problems({open, open, NodeReport{.node = 2, .address = "b:5433"}}),
      "Node 2 (b:5433) is unreachable\n2 replicas are missing or behind\n"
      "The cluster runs with --insecure: anyone who can reach it can read and change all data\n");
}

TEST(FindProblems, NamesStalledReplication) {
  EXPECT_EQ(Problems({Node("steno_slot_lag_seconds 600\nsteno_slot_retention_seconds 3600\n")}),
            "");
  EXPECT_EQ(Problems({Node("steno_slot_lag_seconds 2400\nsteno_slot_retention_seconds 3600\n"
                           "steno_slots_lost 1\nsteno_subscriptions_failing 1\n")}),
            "A replication slot is 40 minutes behind, and will be lost\n"
            "A replication slot is lost\nA subscription is failing\n");
}

TEST(FindProblems, LooksAhead) {
  EXPECT_EQ(Problems({Node("steno_disk_fill_bytes_per_second 1e8\n"
                           "steno_ca_certificate_expiry_timestamp_seconds 1001728000\n"
                           "steno_client_certificate_expiry_timestamp_seconds 999999999\n")}),
            "Node 1 (a:5433) fills its disk at 95.4 MiB/s: it will be full in 13 minutes\n"
            "The CA certificate expires in 20 days\nA client certificate has expired\n");
}

}  // namespace
}  // namespace steno::console
