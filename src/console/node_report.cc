#include "console/node_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"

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

void FindNodeProblems(const NodeReport& node, int64_t now_s, std::vector<Problem>* out) {
  const std::string name = fmt::format("Node {} ({})", node.node, node.address);
  const auto add = [&](const std::string& what, std::string remedy) {
    out->push_back({name + " " + what, std::move(remedy)});
  };
  if (!node.answers) {
    return add(
        "is unreachable",
        "Check its machine and its log. If it is permanently lost, run steno node decommission");
  }
  if (!node.not_serving.empty()) {
    add("is not serving SQL: " + node.not_serving,
        "It recovers automatically once the cause is resolved");
  }
  if (node.Get("steno_store_damaged") > 0) {
    add("has corrupt data on its disk",
        "It is rebuilt from the other replicas. Replace the disk if this happens again");
  }
  constexpr double kFreePart = 0.15;
  const double free = PartOf(node, "steno_disk_free_bytes", "steno_disk_size_bytes");
  if (node.Get("steno_disk_size_bytes") > 0 && free < kFreePart) {
    add(fmt::format("has {:.0f}% of its disk left", free * 100),
        "Enlarge the disk, or free space with DROP or TRUNCATE, which takes a minute");
  }
  constexpr double kMemoryPart = 0.9;
  if (PartOf(node, "steno_process_resident_bytes", "steno_memory_limit_bytes") > kMemoryPart) {
    add("uses more than 90% of its memory", "Lower --cache or --sql-memory, or add memory");
  }
  constexpr double kClientsPart = 0.8;
  if (PartOf(node, "steno_sql_connections", "steno_sql_connections_max") > kClientsPart) {
    add("is close to its connection limit", "Use a connection pool");
  }
  if (PartOf(node, "steno_clock_offset_seconds", "steno_clock_offset_max_seconds") > 0.5) {
    add(fmt::format("has a clock offset of {:.3f} s", node.Get("steno_clock_offset_seconds")),
        "Fix time synchronization before the node stops serving");
  }
  constexpr int64_t kCertificateDays = 14;
  const double expiry = node.Get("steno_certificate_expiry_timestamp_seconds");
  const double days = (expiry - static_cast<double>(now_s)) / static_cast<double>(kDayS);
  if (expiry > 0 && days < kCertificateDays) {
    add(days < 0 ? "has an expired certificate"
                 : fmt::format("has a certificate that expires in {:.0f} days", days),
        "Create a new one with steno cert create-node; the node reloads it without a restart");
  }
  if (expiry == 0) {
    add("runs with --insecure: anyone who can reach it can read and change all data",
        "Restrict its ports to a trusted network, or enable TLS with --certs-dir");
  }
}

}  // namespace

double NodeReport::Get(std::string_view metric) const {
  const auto found = metrics.find(metric);
  return found == metrics.end() ? 0 : found->second;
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
  if (most("steno_ranges_unavailable") > 0) {
    problems.push_back({"Some ranges are unavailable",
                        "They have lost their quorum. Bring one of the failed nodes back"});
  }
  double missing = 0;
  std::set<std::string> versions;
  for (const NodeReport& node : nodes) {
    missing += node.Get("steno_range_replicas_missing");
    if (!node.version.empty()) versions.insert(node.version);
  }
  if (missing > 0) {
    problems.push_back({fmt::format("{:.0f} replicas are missing or behind", missing),
                        "They recover when their node returns or a spare replaces it. Until then, "
                        "another failure could make data unavailable"});
  }
  for (const NodeReport& node : nodes) FindNodeProblems(node, now_s, &problems);
  if (versions.size() > 1) {
    problems.push_back(
        {"Nodes run different versions", "Finish the rolling upgrade, one node at a time"});
  }
  const double backup = most("steno_backup_last_success_timestamp_seconds");
  if (backup == 0) {
    problems.push_back({"No backup has been taken", "steno backup --to=DIRECTORY"});
  } else if (static_cast<double>(now_s) - backup > 2 * static_cast<double>(kDayS)) {
    problems.push_back({"The last backup is older than two days",
                        "Check the scheduled job that runs steno backup"});
  }
  return problems;
}

}  // namespace steno::console
