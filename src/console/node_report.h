// What the nodes report of themselves to the node that shows the whole cluster. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "health/health.h"
#include "health/placements.h"

namespace steno::console {

// An application that seems not to retry after 40001.
struct Unretried {
  std::string application;  // in words
  std::string remedy;       // a statement
  int64_t last_hour = 0;
};

// A value of NodeReport::not_serving.
inline constexpr char kCertificateHasExpired[] = "its certificate has expired";

struct NodeReport {
  uint32_t node = 0;
  std::string address = {};  // for SQL clients
  std::string inter_node_address = {};
  std::string locality = {};
  bool answers = false;
  std::string not_serving = {};  // why; empty: it serves
  std::string version = {};
  std::map<std::string, double, std::less<>> metrics = {};  // those without labels
  std::vector<std::string> warnings = {};                   // of its log, the newest first
  std::vector<Unretried> unretried = {};
  // If it does not answer: the time since its last answer, or else since the asking node started.
  double unreachable_s = 0;
  bool was_heard = false;
  bool is_decommissioning = false;

  // None if the node has not answered, or its release lacks the metric.
  std::optional<double> Find(std::string_view metric) const;
  // 0 where there is none: for thresholds, not for display.
  double Get(std::string_view metric) const;
  // "serving", "unreachable", "decommissioning", or why it does not serve.
  std::string State() const;
  bool serves() const { return answers && not_serving.empty(); }
  // In files and in memory tables.
  double DataBytes() const;
};

struct ClusterReport {
  std::vector<NodeReport> nodes;  // by id
  health::ClusterHealth health;
  double replace_after_s = 0;  // steno.replace_after
  health::TablespaceNames tablespaces = {};
};

// Nodes on one host are taken to share a disk if its size and free space are about the same.
struct Disk {
  std::vector<uint32_t> nodes;
  double size_bytes = 0;
  double free_bytes = 0;
  double reserve_bytes = 0;
  double data_bytes = 0;  // of those nodes
  double fill_bytes_per_s = 0;

  double used_part() const { return 1 - free_bytes / size_bytes; }
  bool is_full() const { return free_bytes < reserve_bytes; }
  bool is_low() const { return used_part() > 0.85; }
  // Whether it would be full within two hours.
  bool is_filling() const { return free_bytes - reserve_bytes < fill_bytes_per_s * 7200; }
};
// The disks of the nodes that answer.
std::vector<Disk> DisksOf(const std::vector<NodeReport>& nodes);

// Returns a line to add to the metrics of a report. It is a comment, which earlier releases skip,
// and no metric, because /metrics needs no login. REQUIRES: the texts have no control characters.
std::string UnretriedLine(const Unretried& unretried);

// `metrics`: as Prometheus reads them.
std::string EncodeReport(std::string_view not_serving, std::string_view metrics,
                         const std::vector<std::string>& warnings);
// False: it is damaged, or of a version that this build does not know.
bool DecodeReport(std::string_view bytes, NodeReport* report);

}  // namespace steno::console
