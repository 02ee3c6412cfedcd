#include "console/node_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"
#include "console/format.h"

namespace steno::console {
namespace {

constexpr uint8_t kVersion = 1;
constexpr int64_t kDayS = 86'400;
constexpr std::string_view kBuildInfo = "steno_build_info{version=\"";

void ReadMetrics(std::string_view text, NodeReport* report) {
  for (const auto part : absl::StrSplit(absl::string_view(text.data(), text.size()), '\n')) {
    std::string_view line(part.data(), part.size());
    if (line.starts_with(kBuildInfo)) {
      line.remove_prefix(kBuildInfo.size());
      report->version = line.substr(0, line.find('"'));
    }
    const size_t space = line.find(' ');
    double value = 0;
    if (line.starts_with('#') || space == std::string_view::npos ||
        line.find('{') != std::string_view::npos ||
        !absl::SimpleAtod(absl::string_view(line.data() + space + 1, line.size() - space - 1),
                          &value)) {
      continue;
    }
    report->metrics.emplace(line.substr(0, space), value);
  }
}

double PartOf(const NodeReport& node, std::string_view part, std::string_view whole) {
  const double all = node.Get(whole);
  return all > 0 ? node.Get(part) / all : 0;
}

// Returns the words for an expiry within `days`, or an empty string.
std::string DescribeExpiry(double expiry_s, int64_t now_s, int days) {
  const double left = (expiry_s - static_cast<double>(now_s)) / static_cast<double>(kDayS);
  if (expiry_s <= 0 || left >= days) return "";
  return left < 0 ? "has expired" : fmt::format("expires in {:.0f} days", left);
}

void FindDiskProblem(const NodeReport& node, const std::string& name, std::vector<Problem>* out) {
  constexpr double kFreePart = 0.15;
  constexpr double kSoonMinutes = 120;
  const double part = PartOf(node, "steno_disk_free_bytes", "steno_disk_size_bytes");
  const double usable = node.Get("steno_disk_free_bytes") - node.Get("steno_disk_reserve_bytes");
  const double rate = node.Get("steno_disk_fill_bytes_per_second");
  if (node.Get("steno_disk_size_bytes") <= 0) return;
  Problem problem{.remedy = "Enlarge the disk, or free space with DROP or TRUNCATE",
                  .page = "/data"};
  if (usable <= 0) {
    problem.severity = Severity::kCritical;
    problem.what = name + " has a full disk, and accepts no writes";
  } else if (rate > 0 && usable / rate / 60 < kSoonMinutes) {
    problem.what = fmt::format("{} fills its disk at {}/s: it will be full in {:.0f} minutes", name,
                               FormatBytes(rate), usable / rate / 60);
  } else if (part < kFreePart) {
    problem.what = fmt::format("{} has {:.0f}% of its disk left", name, part * 100);
  }
  if (!problem.what.empty()) out->push_back(std::move(problem));
}

void FindNodeProblems(const NodeReport& node, int64_t now_s, std::vector<Problem>* out) {
  const std::string name = fmt::format("Node {} ({})", node.node, node.address);
  const auto add = [&](Severity severity, const std::string& what, std::string remedy,
                       std::string page) {
    out->push_back({severity, name + " " + what, std::move(remedy), std::move(page)});
  };
  if (!node.answers) {
    return add(
        Severity::kCritical, "is unreachable",
        "Check its machine and its log. If it is permanently lost, run steno node decommission",
        "/map");
  }
  if (!node.not_serving.empty()) {
    add(Severity::kCritical, "is not serving SQL: " + node.not_serving,
        "It recovers automatically once the cause is resolved", "/map");
  }
  if (node.Get("steno_store_damaged") > 0) {
    add(Severity::kCritical, "has corrupt data on its disk",
        "It is rebuilt from the other replicas. Replace the disk if this happens again",
        "/operations");
  }
  FindDiskProblem(node, name, out);
  constexpr double kMemoryPart = 0.9;
  if (PartOf(node, "steno_process_resident_bytes", "steno_memory_limit_bytes") > kMemoryPart) {
    add(Severity::kWarning, "uses more than 90% of its memory",
        "Lower --cache or --sql-memory, or add memory", "/charts");
  }
  constexpr double kClientsPart = 0.8;
  if (PartOf(node, "steno_sql_connections", "steno_sql_connections_max") > kClientsPart) {
    add(Severity::kWarning, "is close to its connection limit", "Use a connection pool",
        "/sessions");
  }
  if (PartOf(node, "steno_clock_offset_seconds", "steno_clock_offset_max_seconds") > 0.5) {
    add(Severity::kWarning,
        fmt::format("has a clock offset of {:.3f} s", node.Get("steno_clock_offset_seconds")),
        "Fix time synchronization before the node stops serving", "");
  }
  constexpr int kCertificateDays = 14;
  const std::string expiry = DescribeExpiry(node.Get("steno_certificate_expiry_timestamp_seconds"),
                                            now_s, kCertificateDays);
  if (!expiry.empty()) {
    add(Severity::kWarning, "has a certificate that " + expiry,
        "Create a new one with steno cert create-node; the node reloads it without a restart",
        "/operations");
  }
}

// Every node reports the same values.
void FindReplicationProblems(const std::vector<NodeReport>& nodes, std::vector<Problem>* out) {
  const auto node = std::ranges::find(nodes, true, &NodeReport::answers);
  if (node == nodes.end()) return;
  if (PartOf(*node, "steno_slot_lag_seconds", "steno_slot_retention_seconds") > 0.5) {
    out->push_back({Severity::kWarning,
                    fmt::format("A replication slot is {:.0f} minutes behind, and will be lost",
                                node->Get("steno_slot_lag_seconds") / 60),
                    "Find it in pg_replication_slots. Restart its consumer, or drop it with "
                    "pg_drop_replication_slot(): old row versions are kept for it"});
  }
  if (node->Get("steno_slots_lost") > 0) {
    out->push_back({Severity::kWarning, "A replication slot is lost",
                    "Find it in pg_replication_slots and drop it. Its consumer needs a new slot "
                    "and a new copy of the tables"});
  }
  if (node->Get("steno_subscriptions_failing") > 0) {
    out->push_back({Severity::kWarning, "A subscription is failing",
                    "SELECT * FROM steno.subscription_status() in its database shows the error"});
  }
}

void FindSecurityProblems(const std::vector<NodeReport>& nodes, int64_t now_s,
                          std::vector<Problem>* out) {
  const auto earliest = [&nodes](std::string_view metric) {
    double time_s = 0;
    for (const NodeReport& node : nodes) {
      if (node.Get(metric) > 0 && (time_s == 0 || node.Get(metric) < time_s))
        time_s = node.Get(metric);
    }
    return time_s;
  };
  std::string expiry =
      DescribeExpiry(earliest("steno_ca_certificate_expiry_timestamp_seconds"), now_s, 60);
  if (!expiry.empty()) {
    out->push_back({Severity::kWarning, "The CA certificate " + expiry,
                    "Add a new CA to every ca.crt, then reissue all certificates"});
  }
  expiry = DescribeExpiry(earliest("steno_client_certificate_expiry_timestamp_seconds"), now_s, 14);
  if (!expiry.empty()) {
    out->push_back({Severity::kWarning, "A client certificate " + expiry,
                    "The recent warnings name its role. Renew it with steno cert create-client",
                    "/operations"});
  }
  if (earliest("steno_open_to_all") > 0) {
    out->push_back(
        {Severity::kWarning,
         "The cluster runs with --insecure: anyone who can reach it can read and change all data",
         "Restrict its ports to a trusted network, or enable TLS with --certs-dir"});
  }
}

}  // namespace

double NodeReport::Get(std::string_view metric) const {
  const auto found = metrics.find(metric);
  return found == metrics.end() ? 0 : found->second;
}

std::string NodeReport::State() const {
  if (!answers) return "unreachable";
  return not_serving.empty() ? "serving" : not_serving;
}

std::string EncodeReport(std::string_view not_serving, std::string_view metrics,
                         const std::vector<std::string>& warnings) {
  ByteWriter w;
  w.U8(kVersion);
  w.String(not_serving);
  w.String(metrics);
  for (const std::string& warning : warnings) w.String(warning);
  return w.Take();
}

bool DecodeReport(std::string_view bytes, NodeReport* report) {
  ByteReader r(bytes);
  uint8_t version = 0;
  std::string_view not_serving;
  std::string_view metrics;
  if (!r.U8(&version) || version != kVersion || !r.String(&not_serving) || !r.String(&metrics)) {
    return false;
  }
  report->answers = true;
  report->not_serving = not_serving;
  ReadMetrics(metrics, report);
  for (std::string_view warning; !r.empty();) {
    if (!r.String(&warning)) return false;
    report->warnings.emplace_back(warning);
  }
  return true;
}

std::vector<Problem> FindProblems(const std::vector<NodeReport>& nodes, int64_t now_s) {
  std::vector<Problem> problems;
  const auto most = [&nodes](std::string_view metric) {
    double most = 0;
    for (const NodeReport& node : nodes) most = std::max(most, node.Get(metric));
    return most;
  };
  for (const NodeReport& node : nodes) FindNodeProblems(node, now_s, &problems);
  if (most("steno_ranges_unavailable") > 0) {
    problems.insert(problems.begin(),
                    {Severity::kCritical, "Some ranges are unavailable",
                     "They have lost their quorum. Bring one of the failed nodes back", "/map"});
  }
  double missing = 0;
  std::set<std::string> versions;
  for (const NodeReport& node : nodes) {
    missing += node.Get("steno_range_replicas_missing");
    if (!node.version.empty()) versions.insert(node.version);
  }
  if (missing > 0) {
    problems.push_back({Severity::kWarning,
                        fmt::format("{:.0f} replicas are missing or behind", missing),
                        "They recover when their node returns or a spare replaces it. Until then, "
                        "another failure could make data unavailable",
                        "/map"});
  }
  FindReplicationProblems(nodes, &problems);
  FindSecurityProblems(nodes, now_s, &problems);
  if (versions.size() > 1) {
    problems.push_back({Severity::kHint, "Nodes run different versions",
                        "Finish the rolling upgrade, one node at a time"});
  }
  const double backup = most("steno_backup_last_success_timestamp_seconds");
  if (backup == 0) {
    problems.push_back(
        {Severity::kHint, "No backup has been taken", "steno backup --to=DIRECTORY"});
  } else if (static_cast<double>(now_s) - backup > 2 * static_cast<double>(kDayS)) {
    problems.push_back({Severity::kWarning, "The last backup is older than two days",
                        "Check the scheduled job that runs steno backup"});
  }
  std::ranges::stable_sort(problems, {}, &Problem::severity);
  return problems;
}

void AddNodeTables(const std::vector<NodeReport>& nodes, int64_t now_s, monitor::Tables* tables) {
  for (const NodeReport& node : nodes) {
    monitor::TextRow row = {std::to_string(node.node), node.address, node.locality, node.State(),
                            node.version};
    for (const char* metric :
         {"steno_process_start_time_seconds", "steno_sql_connections", "steno_range_replicas",
          "steno_ranges_led", "steno_process_resident_bytes", "steno_disk_free_bytes"}) {
      row.push_back(node.answers ? fmt::format("{:.0f}", node.Get(metric)) : "");
    }
    row.push_back(node.inter_node_address);
    (*tables)["nodes"].push_back(std::move(row));
  }
  for (const Problem& problem : FindProblems(nodes, now_s)) {
    (*tables)["node_problems"].push_back({std::to_string(static_cast<int>(problem.severity)),
                                          problem.what, problem.remedy, problem.page});
  }
}

}  // namespace steno::console
