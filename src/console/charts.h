// Charts of metrics, as inline SVG that fits any width. Pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "console/html.h"
#include "console/timeline.h"
#include "monitor/history.h"
#include "monitor/tables.h"

namespace steno::console {

// One chart for each series, with a line for each node, the cluster's total if the series has one,
// and a mark for each of `events`, which are rows of the table of that name.
Markup DrawCharts(std::span<const monitor::Series> series, const Timeline& timeline,
                  const std::vector<monitor::TextRow>& events);

struct BarChart {
  std::string title;
  Curve bars;
  bool is_count = false;
};
Markup DrawBarCharts(const std::vector<BarChart>& charts, TimeWindow window);

}  // namespace steno::console
