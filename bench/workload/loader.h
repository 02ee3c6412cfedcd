// Makes a scenario's tables and fills them, over several connections at once.
#pragma once

#include "absl/status/status.h"
#include "workload/scenario.h"
#include "workload/session.h"

namespace steno::workload {

// Removes the tables, and the schema if nothing else is in it.
absl::Status DropTables(const Scenario& scenario, Session& session);
absl::Status CreateTables(const Scenario& scenario, const std::vector<std::string>& tablespaces,
                          Session& session);
// Loads all parts, and shows how far it is where somebody is watching. The sessions' options are
// those of `options`.
absl::Status LoadRows(const Scenario& scenario, const SessionOptions& options, int connections);
// Gathers statistics, and writes down how large the tables are: only complete ones have a size.
absl::Status FinishTables(const Scenario& scenario, Session& session);

// The size that the tables of a scenario were loaded with.
absl::StatusOr<int64_t> LoadedSize(const std::string& scenario, Session& session);

}  // namespace steno::workload
