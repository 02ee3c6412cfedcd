#include "console/node_report.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"

namespace steno::console {
namespace {

constexpr uint8_t kVersion = 1;
constexpr std::string_view kBuildInfo = "steno_build_info{version=\"";

constexpr char kUnretriedTag[] = "#unretried";

void ReadUnretried(std::string_view line, NodeReport* report) {
  const std::vector<std::string> fields = absl::StrSplit(std::string(line), '\t');
  int64_t count = 0;
  if (fields.size() < 4 || !absl::SimpleAtoi(fields[3], &count)) return;
  report->unretried.push_back({fields[1], fields[2], count});
}

void ReadMetrics(std::string_view text, NodeReport* report) {
  for (const auto part : absl::StrSplit(absl::string_view(text.data(), text.size()), '\n')) {
    std::string_view line(part.data(), part.size());
    if (line.starts_with(kUnretriedTag)) ReadUnretried(line, report);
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

}  // namespace

std::optional<double> NodeReport::Find(std::string_view metric) const {
  const auto found = metrics.find(metric);
  return found == metrics.end() ? std::nullopt : std::optional(found->second);
}

double NodeReport::Get(std::string_view metric) const {
  return Find(metric).value_or(0);
}

std::string NodeReport::State() const {
  if (!answers) return "unreachable";
  if (!not_serving.empty()) return not_serving;
  return is_decommissioning ? "decommissioning" : "serving";
}

double NodeReport::DataBytes() const {
  return Get("steno_engine_sst_bytes") + Get("steno_engine_memtable_bytes");
}

std::vector<Disk> DisksOf(const std::vector<NodeReport>& nodes) {
  std::vector<Disk> disks;
  std::vector<std::string> hosts;  // of `disks`
  for (const NodeReport& node : nodes) {
    const double size = node.Get("steno_disk_size_bytes");
    if (size <= 0) continue;
    const std::string host = node.address.substr(0, node.address.rfind(':'));
    const double free = node.Get("steno_disk_free_bytes");
    // The nodes measure at slightly different times.
    const auto is_shared = [&](size_t i) {
      return hosts[i] == host && disks[i].size_bytes == size &&
             std::abs(disks[i].free_bytes - free) <= size / 100;
    };
    size_t position = 0;
    while (position < disks.size() && !is_shared(position)) ++position;
    if (position == disks.size()) {
      hosts.push_back(host);
      disks.push_back({.nodes = {}, .size_bytes = size, .free_bytes = size});
    }
    Disk& disk = disks[position];
    disk.nodes.push_back(node.node);
    disk.free_bytes = std::min(disk.free_bytes, free);
    disk.reserve_bytes = std::max(disk.reserve_bytes, node.Get("steno_disk_reserve_bytes"));
    disk.data_bytes += node.DataBytes();
    disk.fill_bytes_per_s =
        std::max(disk.fill_bytes_per_s, node.Get("steno_disk_fill_bytes_per_second"));
  }
  return disks;
}

std::string UnretriedLine(const Unretried& unretried) {
  return absl::StrCat(kUnretriedTag, "\t", unretried.application, "\t", unretried.remedy, "\t",
                      unretried.last_hour, "\n");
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

}  // namespace steno::console
