// The settings with which the source's sessions begin.
#pragma once

#include <string>
#include <vector>

#include "migrate/schema_report.h"

namespace steno::migrate {

struct SettingsPlan {
  // They need the source's roles. Later ones replace earlier ones.
  std::vector<std::string> statements;
  // The same for lc_monetary, lc_numeric and lc_time.
  std::vector<std::string> locale_statements;
  // Settings of the server whose values the role cannot see.
  std::vector<Finding> unknown;
};

// Plans to copy the settings of the database and the roles, and those of the server that affect
// results. What the user has set for the target database stays. `url` is that of `source`.
// REQUIRES: the source's roles have not been created in the target.
absl::StatusOr<SettingsPlan> PlanSessionSettings(Database& source, const std::string& url,
                                                 Database& target);
// Returns the names and values of the settings that affect the results of the source's clients.
absl::StatusOr<Rows> ReadClientSettings(Database& source, const std::string& url);

}  // namespace steno::migrate
