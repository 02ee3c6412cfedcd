// The console's pictures, as HTML with inline SVG. They need no script, and escape all text. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "console/html.h"
#include "console/node_report.h"
#include "monitor/history.h"
#include "monitor/tables.h"

namespace steno::console {

struct TimeWindow {
  int64_t from_s = 0;
  int64_t to_s = 0;
};

// One chart for each series, with a line for each node and a mark for each event. `metrics` and
// `events` are rows of the tables of those names.
Markup DrawCharts(std::span<const monitor::Series> series,
                  const std::vector<monitor::TextRow>& metrics,
                  const std::vector<monitor::TextRow>& events, TimeWindow window);

// Zones, their nodes, and the replicas on each. `names` describes ranges by their id.
Markup DrawClusterMap(const std::vector<NodeReport>& nodes,
                      const std::vector<monitor::TextRow>& replicas,
                      const std::map<std::string, std::string>& names);

struct HeatRow {
  std::string label;
  bool is_key = false;                 // a single hot key, not the rest of an index in a range
  std::map<int64_t, double> requests;  // by the end of their interval
};
Markup DrawHeatMap(const std::vector<HeatRow>& rows, TimeWindow window);

}  // namespace steno::console
