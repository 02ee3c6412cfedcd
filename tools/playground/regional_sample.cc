#include "playground/regional_sample.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <future>
#include <string_view>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/time/clock.h"
#include "base/status_macros.h"
#include "playground/client.h"
#include "playground/geography.h"

namespace steno::playground {
namespace {

constexpr std::array kSampleTablespaces = {
    "CREATE TABLESPACE us_east WITH (home = 'us-east', survive = 'zone')",
    "CREATE TABLESPACE us_central WITH (home = 'us-central', survive = 'zone')",
    "CREATE TABLESPACE eu_west WITH (home = 'eu-west', survive = 'zone', regions = 'eu-west')",
    "CREATE TABLESPACE everywhere WITH (local_reads = 'fresh')"};
constexpr char kSampleHome[] =
    "ALTER TABLESPACE pg_default SET (home = 'us-east', survive = 'region')";
constexpr char kRegionalTables[] = R"(
CREATE TABLE currencies (code TEXT PRIMARY KEY, rate NUMERIC NOT NULL) TABLESPACE everywhere;
CREATE TABLE profiles (
  region TEXT DEFAULT current_setting('steno.region'),
  id UUID DEFAULT uuidv7(),
  name TEXT NOT NULL,
  currency TEXT NOT NULL REFERENCES currencies,
  logins INT NOT NULL DEFAULT 0,
  PRIMARY KEY (region, id)
) PARTITION BY LIST (region);
CREATE TABLE profiles_us_east PARTITION OF profiles FOR VALUES IN ('us-east') TABLESPACE us_east;
CREATE TABLE profiles_us_central PARTITION OF profiles FOR VALUES IN ('us-central')
  TABLESPACE us_central;
CREATE TABLE profiles_eu_west PARTITION OF profiles FOR VALUES IN ('eu-west') TABLESPACE eu_west;
CREATE TABLE branches (region TEXT PRIMARY KEY, visits INT NOT NULL DEFAULT 0);
)";
constexpr char kRegionalRows[] = R"(
INSERT INTO currencies VALUES ('USD', 1), ('EUR', 1.1);
INSERT INTO profiles (region, id, name, currency) VALUES
  ('us-east', '00000000-0000-0000-0000-000000000001', 'Grace', 'USD'),
  ('us-central', '00000000-0000-0000-0000-000000000001', 'Seymour', 'USD'),
  ('eu-west', '00000000-0000-0000-0000-000000000001', 'Ada', 'EUR');
INSERT INTO branches (region) VALUES ('us-east'), ('us-central'), ('eu-west');
)";

// In `sql`, $region is the client's region, and $id that of the sample's profiles.
struct LatencyProbe {
  std::string_view name;
  std::string_view sql;
};
constexpr std::array<LatencyProbe, 6> kLatencyProbes = {{
    {"read a local profile", "SELECT name FROM profiles WHERE region = $region AND id = $id"},
    {"write a local profile",
     "UPDATE profiles SET logins = logins + 1 WHERE region = $region AND id = $id"},
    {"read a profile of eu-west",
     "SELECT name FROM profiles WHERE region = 'eu-west' AND id = $id"},
    {"read a currency", "SELECT rate FROM currencies WHERE code = 'EUR'"},
    {"read in pg_default", "SELECT visits FROM branches WHERE region = $region"},
    {"write in pg_default", "UPDATE branches SET visits = visits + 1 WHERE region = $region"},
}};

absl::Status RunSampleStatement(const LocalCluster& cluster, const std::string& sql) {
  DemoClient client(&cluster, 0);
  const absl::Time end = absl::Now() + absl::Seconds(30);
  while (!client.Run(sql).has_value()) {
    // A placement is refused with 22023 until the planner has recorded the nodes that just joined.
    const bool may_pass = client.sqlstate() == "22023" || client.sqlstate() == "40001";
    if (!may_pass || absl::Now() > end)
      return absl::InternalError("cannot create the sample: " + client.error());
    absl::SleepFor(absl::Milliseconds(100));
  }
  return absl::OkStatus();
}

std::string MedianLatency(DemoClient* client, const std::string& sql) {
  // The first runs load the catalog and find the ranges; they do not reach the median.
  constexpr size_t kRuns = 7;
  if (!client->Run("SET statement_timeout = '2s'").has_value()) return "unavailable";
  std::array<absl::Duration, kRuns> times;
  for (absl::Duration& time : times) {
    const absl::Time begin = absl::Now();
    if (!client->Run(sql).has_value()) {
      const std::string& state = client->sqlstate();
      const bool waited = state.empty() || state == "57014" || state == "40003";
      return waited ? "unavailable" : "error " + state;
    }
    time = absl::Now() - begin;
  }
  std::ranges::sort(times);
  return fmt::format("{:.1f} ms", absl::ToDoubleMilliseconds(times[kRuns / 2]));
}

std::vector<std::string> LatenciesFrom(const LocalCluster* cluster, std::string_view region) {
  DemoClient client(cluster, 0, region);
  const std::string literal = fmt::format("'{}'", region);
  std::vector<std::string> cells;
  for (const LatencyProbe& probe : kLatencyProbes) {
    const std::string sql = absl::StrReplaceAll(
        std::string(probe.sql),
        {{"$region", literal}, {"$id", "'00000000-0000-0000-0000-000000000001'"}});
    cells.push_back(MedianLatency(&client, sql));
  }
  return cells;
}

}  // namespace

absl::Status CreateRegionalSample(const LocalCluster& cluster) {
  // Each statement waits for replicas to move, so they run side by side.
  std::vector<std::future<absl::Status>> created;
  created.reserve(std::size(kSampleTablespaces));
  for (const char* sql : kSampleTablespaces) {
    created.push_back(std::async(std::launch::async,
                                 [&cluster, sql] { return RunSampleStatement(cluster, sql); }));
  }
  for (std::future<absl::Status>& status : created) RETURN_IF_ERROR(status.get());
  for (const char* sql : {kSampleHome, kRegionalTables, kRegionalRows})
    RETURN_IF_ERROR(RunSampleStatement(cluster, sql));
  return absl::OkStatus();
}

std::string MeasureLatencies(const LocalCluster& cluster) {
  std::vector<std::future<std::vector<std::string>>> measuring;
  std::string out = fmt::format("{:<25}", "From");
  for (const std::string_view region : kRegions) {
    measuring.push_back(std::async(std::launch::async, LatenciesFrom, &cluster, region));
    out += fmt::format("{:>13}", region);
  }
  std::vector<std::vector<std::string>> columns;
  columns.reserve(measuring.size());
  for (auto& column : measuring) columns.push_back(column.get());
  for (size_t row = 0; row < kLatencyProbes.size(); ++row) {
    out += fmt::format("\n{:<25}", kLatencyProbes[row].name);
    for (const std::vector<std::string>& column : columns)
      out += fmt::format("{:>13}", column[row]);
  }
  return out + "\n";
}

}  // namespace steno::playground
