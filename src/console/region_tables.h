// The console's tables of regions and of tablespaces. They need no quorum. Pure.
#pragma once

#include "console/html.h"
#include "console/node_report.h"

namespace steno::console {

// Adds nothing unless a node has a region.
void AddRegionTable(const ClusterReport& cluster, Page* page);
// Adds nothing unless a range has a goal.
void AddTablespaceTable(const ClusterReport& cluster, Page* page);

}  // namespace steno::console
