// The tablespaces and tables of steno demo --regions, and their latency from each region.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "playground/local_cluster.h"

namespace steno::playground {

// Returns once all ranges are placed.
absl::Status CreateRegionalSample(const LocalCluster& cluster);

// Times reads and writes of those tables in each region. Returns a table of the medians.
std::string MeasureLatencies(const LocalCluster& cluster);

}  // namespace steno::playground
