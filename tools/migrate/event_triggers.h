// The source's event triggers. The command keeps its state in a comment, so it runs DDL while it
// blocks writes. A trigger that logs DDL in a table would wait for that block forever.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "migrate/database.h"

namespace steno::migrate {

// Turns them off for this session, as far as its role may.
absl::Status SuspendEventTriggers(Database& source);
// FailedPrecondition if a comment on the publication makes one write to a published table.
absl::Status CheckEventTriggers(Database& source, const std::string& publication);

}  // namespace steno::migrate
