// The stored BackupSchedule, and the transactions that change it. Nothing of it is restored.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "server/services/backup_schedule.h"
#include "sql/catalog/replication/use_lease.h"
#include "sql/types/sql_error.h"

namespace steno::server {

kv::Span BackupScheduleSpan();
std::string LeaseNameOf(BackupLane lane);

struct BackupRecords {
  BackupSchedule schedule;
  // When a node with the schedule's flags last reported that it is alive.
  int64_t heartbeat_us = 0;
  std::array<sql::UseLease, kBackupLanes.size()> leases;

  const sql::UseLease& lease(BackupLane lane) const { return leases[static_cast<size_t>(lane)]; }
};

Task<sql::SqlResult<BackupRecords>> ReadBackupRecords(kv::Db* db);

// Changes the schedule or the heartbeat, and returns false if nothing is to be committed.
using BackupChange = std::function<Task<sql::SqlResult<bool>>(kv::Txn*, BackupRecords*)>;
// Commits the change with the schedule's protected time, and returns what the change has returned.
// Retries after conflicts. The change gets no leases: their renewals would conflict with it.
Task<sql::SqlResult<bool>> ChangeBackupRecords(kv::Db* db, BackupChange change);

}  // namespace steno::server
