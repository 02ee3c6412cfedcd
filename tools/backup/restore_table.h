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

struct RestoredTable {
  std::string name;
  int64_t rows = 0;
  std::vector<std::string> remarks;  // what was left out
};

struct TableRestore {
  // See TableDefinition::Find.
  std::string table;
  std::string as;
  // It goes to the tablespace of its database.
  bool ignores_placement = false;
  bool accepts_changed_results = false;  // see changed_meanings.h
};

// `connection`: to a node, as root; its database is the default for the table. AlreadyExists where
// there is something of that name, and NotFound if the cluster lacks a tablespace. After an error
// all is as before, unless its message says that scheduled jobs are turned off (job_pause.h).
absl::StatusOr<RestoredTable> RestoreTable(Place* place, const Chain& chain,
                                           const TableRestore& request,
                                           const shell::ConnectionOptions& connection,
                                           const std::function<void(int64_t bytes)>& on_bytes);

}  // namespace steno::backup
