// NodeReport: what a node tells of itself to whoever shows the whole cluster; and what is wrong by
// it. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "monitor/tables.h"

namespace steno::console {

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

  // 0 where there is none.
  double Get(std::string_view metric) const;
  // "serving", "unreachable", or why it does not serve.
  std::string State() const;
};

// `metrics`: as Prometheus reads them.
std::string EncodeReport(std::string_view not_serving, std::string_view metrics,
                         const std::vector<std::string>& warnings);
// False: it is damaged, or of a version that this build does not know.
bool DecodeReport(std::string_view bytes, NodeReport* report);

// The numbers are those of the column steno.problems.severity.
enum class Severity : uint8_t { kCritical = 1, kWarning = 2, kHint = 3 };

struct Problem {
  Severity severity = Severity::kWarning;
  std::string what;
  std::string remedy;
  std::string page = {};  // of the console, with the details
};
// As the alert rules of deploy/chart/monitoring see it; the most severe first.
std::vector<Problem> FindProblems(const std::vector<NodeReport>& nodes, int64_t now_s);
// Sets the tables "nodes" and "node_problems".
void AddNodeTables(const std::vector<NodeReport>& nodes, int64_t now_s, monitor::Tables* tables);

}  // namespace steno::console
