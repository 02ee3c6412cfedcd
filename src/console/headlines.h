// The figures at the top of the overview and of a node's page. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "console/html.h"
#include "console/node_report.h"
#include "console/timeline.h"

namespace steno::console {

std::vector<Tile> ClusterHeadlines(const ClusterReport& cluster, const Timeline& timeline);
// `timeline` has this node alone. REQUIRES: node.answers.
std::vector<Tile> NodeHeadlines(const NodeReport& node, const Timeline& timeline, int64_t now_s);

}  // namespace steno::console
