// The locale of a database, and how another one gets it.
#pragma once

#include <string>
#include <vector>

#include "migrate/schema_report.h"

namespace steno::migrate {

// Returns the options of CREATE DATABASE that give a database of Steno the locale of this one.
absl::StatusOr<std::string> LocaleClauseOf(Database& database);

// Gives the empty `target` the locale of `source`, or with `only_tries` finds out whether it could.
// Returns why not. The target's session may be a new one afterwards.
absl::StatusOr<std::vector<Finding>> CopyLocale(Database& source, Database& target,
                                                bool only_tries);

}  // namespace steno::migrate
