// The tablespaces that one table or database of a backup needs in a running cluster. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sql/catalog/objects/tablespaces.h"

namespace steno::backup {

// Returns the rows for `present` below. The current database's tablespace also has the name "".
inline constexpr char kOptionsOfTablespaces[] = R"(
    SELECT spcname::text, coalesce(array_to_string(spcoptions, ', '), '') FROM pg_tablespace
    UNION ALL
    SELECT '', coalesce(array_to_string(spcoptions, ', '), '') FROM pg_tablespace
     WHERE oid IN (SELECT dattablespace FROM pg_database WHERE datname = current_database()))";

// `needed`: names of `in_backup`, and "" for rows of pg_default that go to their database's
// tablespace. `present`: the cluster's options by name. NotFound if it lacks one, and
// FailedPrecondition if rows could leave the regions that they were confined to.
// Otherwise a remark for each that has other options, and for pg_default, which lends its own.
absl::StatusOr<std::vector<std::string>> CheckNeededTablespaces(
    const sql::Tablespaces& in_backup, const std::set<std::string>& needed,
    const std::map<std::string, std::string>& present);

}  // namespace steno::backup
