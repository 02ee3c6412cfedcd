// Compares a table at both ends of a migration.
#pragma once

#include <string>

#include "migrate/database.h"

namespace steno::migrate {

// Prints the result, and returns whether the copied columns are equal. Columns that both ends
// generate are reported if they differ, but do not count: they follow from the copied ones, by
// functions that need not agree to the last digit or stem.
absl::StatusOr<bool> CompareTable(Database& source, Database& target, const std::string& table);

}  // namespace steno::migrate
