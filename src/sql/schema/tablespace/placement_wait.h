// Watches the planner place the ranges of a tablespace. Internal to the module.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sql/schema/schema_change.h"

namespace steno::sql {

// The localities of the nodes that may hold replicas. Right after the cluster's start, it briefly
// waits for the planner to record them.
Task<SqlResult<std::vector<std::string>>> AwaitLocalities(SchemaContext* context);

// Returns how a range of the tablespace differs from its present goal, or nullopt if none does.
// A range whose num_replicas rules out the goal only has to be inside its regions.
// The answer for pg_default covers all tablespaces, since they inherit its options. That for a
// tablespace which has to survive a region covers range 1, from format 9 on.
Task<SqlResult<std::optional<std::string>>> WhyNotPlaced(kv::Db* db, kv::TablespaceId id);

// Waits until that is nullopt, and reports progress to the client. 57014; 55000 after
// steno.placement_timeout without progress. The planner goes on after either.
// It does not inspect the tablespaces in `unaffected`, which may be unavailable.
Task<SqlStatus> AwaitPlacement(kv::TablespaceId id, std::string name,
                               std::set<kv::TablespaceId> unaffected, SchemaContext* context);

}  // namespace steno::sql
