// steno migrate: moves a PostgreSQL database in while it is in use.
//
//   report ─► schema ─► publication and subscription ─► copy ─► catch up     ...     cutover
//
// All state is in the subscription and the publication (publication.h), so the command can be
// interrupted and run again. The cutover can leave a way back (fall_back.h).
#pragma once

#include <string>

#include "shell/connection.h"

namespace steno::migrate {

struct MigrateOptions {
  std::string from;  // the source's URL
  shell::ConnectionOptions target;
  bool check = false;  // only the report
  bool skip_unsupported = false;
  bool ignore_locale = false;
  bool cutover = false;
  bool accept_schema_changes = false;
  bool fall_back = false;     // after the cutover, the source follows Steno
  std::string fall_back_url;  // how the source reaches Steno, if not as `target` says
  bool switch_back = false;
};

inline shell::ConnectionOptions SourceOptions(const MigrateOptions& options) {
  shell::ConnectionOptions from;
  from.url = options.from;
  from.program = "steno migrate";
  return from;
}

// Returns the exit code: 0, or 1 after printing why.
int RunMigration(const MigrateOptions& options);

}  // namespace steno::migrate
