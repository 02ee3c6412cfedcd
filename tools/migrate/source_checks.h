// What a migration needs from its source, and what it would do to it.
#pragma once

#include <string>
#include <vector>

#include "migrate/schema_report.h"

namespace steno::migrate {

// Returns what keeps the source's role from reading all data. `url` is that of the source.
absl::StatusOr<std::vector<Finding>> FindAccessProblems(Database& source, const std::string& url);
// Returns what has to change before the source can publish its tables.
absl::StatusOr<std::vector<Finding>> FindPublicationProblems(Database& source);
// Returns the limits that leave no room for another migration.
absl::StatusOr<std::vector<Finding>> FindCapacityProblems(Database& source);
// Returns the tables of both ends whose replica identity has a column that cannot be published.
absl::StatusOr<std::vector<Finding>> FindIdentityProblems(Database& source, Database& target);
// Returns effects of the migration that the user may accept.
absl::StatusOr<std::vector<Finding>> FindSideEffects(Database& source);

// Returns whether the source would refuse updates unless a publication sends generated columns.
absl::StatusOr<bool> MustPublishGeneratedColumns(Database& source);

}  // namespace steno::migrate
