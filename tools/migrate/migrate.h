// steno migrate: moves a PostgreSQL database in while it is in use.
//
//   report ─► schema ─► publication and subscription ─► copy ─► catch up     ...     cutover
//
// All state is in the subscription and the publication (publication.h), so the command can be
// interrupted and run again.
#pragma once

#include <string>

#include "shell/connection.h"

namespace steno::migrate {

struct MigrateOptions {
  std::string from;  // the source's URL
  shell::ConnectionOptions target;
  bool check = false;  // only the report
  bool skip_unsupported = false;
  bool cutover = false;
  bool accept_schema_changes = false;
};

// Returns the exit code: 0, or 1 after printing why.
int RunMigration(const MigrateOptions& options);

}  // namespace steno::migrate
