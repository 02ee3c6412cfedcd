#include "console/node_report.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace steno::console {
namespace {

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

TEST(NodeReport, ComesThrough) {
  NodeReport report;
  ASSERT_TRUE(DecodeReport(EncodeReport("", kHealthy, {"W 1", "W 2"}), &report));
  EXPECT_TRUE(report.answers);
  EXPECT_EQ(report.version, "1.2");
  EXPECT_EQ(report.Get("steno_disk_size_bytes"), 1e11);
  EXPECT_EQ(report.Get("steno_sql_latency_seconds_bucket"), 0);
  EXPECT_EQ(report.warnings, (std::vector<std::string>{"W 1", "W 2"}));
  NodeReport damaged;
  EXPECT_FALSE(DecodeReport("", &damaged));
  EXPECT_FALSE(DecodeReport("\x02", &damaged));
}

}  // namespace
}  // namespace steno::console
