// Turns scheduled jobs off before restored rows appear, since a job may have deleted those rows.
#pragma once

#include "absl/status/statusor.h"
#include "shell/connection.h"

namespace steno::backup {

// If the cluster runs any job, turns cron.launch_active_jobs off, waits for the runs to end, and
// returns true. `options`: to a node, as root.
absl::StatusOr<bool> PauseActiveJobs(shell::ConnectionOptions options);

// Adds to an error that the jobs stay turned off.
absl::Status WithPausedJobsRemark(const absl::Status& error);

}  // namespace steno::backup
