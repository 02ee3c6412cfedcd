// Where the cluster's jobs are, and whether they may run. Reads only range 1.
#pragma once

#include <optional>
#include <string>

#include "kv/api/txn.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql::cron {

// The extension in the database that cron.database_name names.
struct Installation {
  std::string database_name;
  DescriptorId database = 0;
  DescriptorId job_table = 0;
  DescriptorId state_table = 0;
  DescriptorId runs_table = 0;
  DescriptorId run_sequence = 0;

  friend bool operator==(const Installation&, const Installation&) = default;
};

// Both read the stored settings. A node's copy lags, and would let a restored job start.
Task<SqlResult<std::optional<Installation>>> FindInstallation(kv::Txn* txn);
Task<SqlResult<bool>> ReadLaunchesJobs(kv::Txn* txn);

// Turns cron.launch_active_jobs off if any database has the extension, and returns whether one has.
// For a cluster that has gone back in time: a job may repeat a tick, or be what deleted the data.
Task<kv::KvResult<bool>> PauseJobs(kv::Txn* txn);

}  // namespace steno::sql::cron
