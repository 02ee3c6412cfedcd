// What PostgreSQL needs in order to apply Steno's changes.
#pragma once

#include <string>
#include <vector>

#include "migrate/schema_report.h"

namespace steno::migrate {

// Returns what would stop a subscription to `tables` or repeat a change, and what would keep the
// role from switching back.
absl::StatusOr<std::vector<Finding>> FindSubscriberProblems(Database& source,
                                                            const std::vector<std::string>& tables);
// From version 16 on, PostgreSQL applies changes as a table's owner unless it is told otherwise.
// Returns the tables for which that would fail.
absl::StatusOr<std::vector<Finding>> FindTablesClosedToTheirOwners(Database& source);

}  // namespace steno::migrate
