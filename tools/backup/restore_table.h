// Restoring one table into a cluster that lives: by SQL, in one transaction.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/chain.h"
#include "backup/place.h"
#include "shell/connection.h"

namespace steno::backup {

// Returns a row if sql::kRunAsOwner is in effect. Older nodes take it for a custom setting.
inline constexpr char kRunsAsOwner[] =
    "SELECT 1 FROM pg_settings WHERE name = 'steno.run_as_owner' AND vartype = 'bool' "
    "AND setting = 'on'";
inline constexpr char kRanAsRootRemark[] =
    "the expressions of other roles' tables have run as root, because the node runs an older "
    "release or steno.run_as_owner is off";

struct RestoredTable {
  std::string name;
  int64_t rows = 0;
  std::vector<std::string> remarks;  // what was left out
};

// `table` and `as`: see TableDefinition::Find. `connection`: to a node, as root; its database is
// the default for `table`. AlreadyExists where there is something of that name. After an error all
// is as before.
absl::StatusOr<RestoredTable> RestoreTable(Place* place, const Chain& chain,
                                           const std::string& table, const std::string& as,
                                           const shell::ConnectionOptions& connection,
                                           const std::function<void(int64_t bytes)>& on_bytes);

}  // namespace steno::backup
