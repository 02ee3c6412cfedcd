// The tablespaces that one table or database of a backup needs in a running cluster. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sql/catalog/objects/tablespaces.h"

namespace steno::backup {

// Returns the rows for `present` below.
inline constexpr char kOptionsOfTablespaces[] =
    "SELECT spcname, coalesce(array_to_string(spcoptions, ', '), '') FROM pg_tablespace";

// `needed`: names of `in_backup`. `present`: the cluster's options by name. NotFound if it lacks
// one; otherwise a remark for each that has other options, and for pg_default, which lends its own.
absl::StatusOr<std::vector<std::string>> CheckNeededTablespaces(
    const sql::Tablespaces& in_backup, const std::set<std::string>& needed,
    const std::map<std::string, std::string>& present);

}  // namespace steno::backup
