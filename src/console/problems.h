// What needs an operator's attention, and what to do about it. Each cause is reported once.
// The view steno.problems adds those that only SQL can find. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "console/node_report.h"
#include "monitor/tables.h"

namespace steno::console {

// The numbers are those of the column steno.problems.severity.
enum class Severity : uint8_t { kCritical = 1, kWarning = 2, kHint = 3 };

struct Problem {
  // A fixed name in snake case. It labels the metric steno_problems, by which alerts are routed.
  std::string kind;
  Severity severity = Severity::kWarning;
  std::string what;
  std::string remedy;
  std::string page = {};             // of the console, with the details
  std::vector<uint32_t> nodes = {};  // empty if it concerns the whole cluster
};

inline constexpr char kSubscriptionsPage[] = "/subscriptions";

// The address of the node's page.
std::string AddressOfNode(uint32_t node);
// "node 1", "nodes 1, 2 and 3". REQUIRES: there is at least one.
std::string NameNodes(std::vector<uint32_t> nodes);
// Returns a line on how long the node has been unreachable, and one on its replicas if it has any.
std::string DescribeOutage(const NodeReport& node, const ClusterReport& cluster);

// The most severe first. The texts contain no keys, so the debug bundle may have them.
std::vector<Problem> FindProblems(const ClusterReport& cluster, int64_t now_s);
// Sets the tables "nodes", "node_problems" and "ranges".
void AddHealthTables(const ClusterReport& cluster, int64_t now_s, monitor::Tables* tables);

}  // namespace steno::console
