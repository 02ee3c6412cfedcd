// The console's pictures, as HTML with inline SVG. They need no script, and escape all text. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "console/html.h"
#include "console/node_report.h"
#include "console/problems.h"
#include "console/timeline.h"

namespace steno::console {

// Zones, their nodes, and the replicas on each. `names` describes ranges by their id.
Markup DrawClusterMap(const ClusterReport& cluster,
                      const std::map<std::string, std::string>& names);

Markup DrawProblems(const std::vector<Problem>& problems);

struct HeatRow {
  std::string label;
  bool is_key = false;                 // a single hot key, not the rest of an index in a range
  std::map<int64_t, double> requests;  // by the end of their interval
};
Markup DrawHeatMap(const std::vector<HeatRow>& rows, TimeWindow window);

}  // namespace steno::console
