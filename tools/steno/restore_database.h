// Restores one database into a running cluster.
//
//   backup ─► ScratchNode ─► pg_dump | psql ─► a database with a temporary name ─► rename
//
// So everything that a dump carries comes back, with new ids, and the name appears only at the end.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/chain.h"
#include "backup/place.h"
#include "steno/command.h"

namespace steno::tool {

struct DatabaseRestore {
  HostFlags target;
  std::string database;  // in the backup
  std::string new_name;
  bool ignores_placement = false;        // all of it goes to pg_default
  bool accepts_changed_results = false;  // see backup/changed_meanings.h
};

// Returns what is left out, a line each. AlreadyExists if the new name is in use.
absl::StatusOr<std::vector<std::string>> RestoreDatabase(
    backup::Place* place, const backup::Chain& chain, const DatabaseRestore& request,
    const std::function<void(int64_t bytes)>& on_bytes);

}  // namespace steno::tool
