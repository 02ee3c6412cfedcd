// The console's pages. Each adds to the page of the visit. Internal to the module.
#pragma once

#include <vector>

#include "console/logins.h"
#include "console/problems.h"
#include "runtime/task.h"

namespace steno::console {

class Visit;

// cluster_pages.cc. These work without a quorum, when they are needed most.
Task<void> ShowOverview(Visit* visit);
Task<void> ShowNodes(Visit* visit);
Task<void> ShowMap(Visit* visit);
Task<void> ShowCharts(Visit* visit);

// operations_page.cc
Task<void> ShowOperations(Visit* visit);

// statements_page.cc
Task<void> ShowStatements(Visit* visit);

// workload_pages.cc
Task<void> ShowSessions(Visit* visit);
// Does what a button of that page asks for.
Task<Notice> SignalSession(Visit* visit);
Task<void> ShowKeys(Visit* visit);

// data_pages.cc
Task<void> ShowData(Visit* visit);
Task<void> ShowSlots(Visit* visit);
Task<void> ShowSubscriptions(Visit* visit);
// Returns none if the role may not see subscriptions. REQUIRES: visit->has_sql().
Task<std::vector<Problem>> FindFailingSubscriptions(Visit* visit);

}  // namespace steno::console
