#include "server/services/backup_records.h"

#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/replication/environment.h"
#include "sql/services/job_lease.h"
#include "sql/types/errors.h"

namespace steno::server {
namespace {

kv::Key BackupScheduleKey() {
  return kv::keys::Setting("backup_schedule/state");
}

kv::Key BackupHeartbeatKey() {
  return kv::keys::Setting("backup_schedule/heartbeat");
}

Task<sql::SqlResult<BackupRecords>> LoadBackupSchedule(kv::Txn* txn, kv::LockStrength lock) {
  std::vector<kv::Key> keys = {BackupHeartbeatKey(), BackupScheduleKey()};
  const kv::GetOptions options{.lock = lock};
  const auto read = co_await txn->MultiGet(std::move(keys), options);
  if (!read.has_value()) co_return sql::FromKvError(read.error());
  BackupRecords records;
  std::optional<BackupSchedule> schedule = BackupSchedule::Decode((*read)[1].value.value_or(""));
  if (!schedule.has_value() ||
      !absl::SimpleAtoi((*read)[0].value.value_or("0"), &records.heartbeat_us)) {
    co_return sql::errors::DataCorrupted("the schedule of backups cannot be read");
  }
  records.schedule = *std::move(schedule);
  co_return records;
}

Task<sql::SqlStatus> ApplyBackupChange(kv::Txn* txn, const BackupChange* change, bool* changed) {
  CO_ASSIGN_OR_RETURN(const BackupRecords before,
                      co_await LoadBackupSchedule(txn, kv::LockStrength::kExclusive));
  BackupRecords records = before;
  CO_ASSIGN_OR_RETURN(*changed, co_await (*change)(txn, &records));
  if (!*changed) co_return sql::SqlStatus();
  if (records.heartbeat_us != before.heartbeat_us) {
    txn->Put(BackupHeartbeatKey(), std::to_string(records.heartbeat_us));
  }
  if (records.schedule == before.schedule) co_return sql::SqlStatus();
  txn->Put(BackupScheduleKey(), records.schedule.Encode());
  const kv::Key protection = kv::keys::ProtectedTime("backup");
  if (const kv::Timestamp time = records.schedule.ProtectedTime(); time.empty()) {
    txn->Delete(protection);
  } else {
    txn->Put(protection, std::to_string(time.raw()));
  }
  co_return sql::SqlStatus();
}

}  // namespace

kv::Span BackupScheduleSpan() {
  return {kv::keys::Setting("backup_schedule/"), kv::keys::Setting("backup_schedule0")};
}

std::string LeaseNameOf(BackupLane lane) {
  return lane == BackupLane::kFull ? "backup/full" : "backup/incremental";
}

Task<sql::SqlResult<BackupRecords>> ReadBackupRecords(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "backup schedule", .read_only = true});
  CO_ASSIGN_OR_RETURN(BackupRecords records,
                      co_await LoadBackupSchedule(txn.get(), kv::LockStrength::kNone));
  for (const BackupLane lane : kBackupLanes) {
    if (!records.schedule.running(lane).has_value()) continue;
    CO_ASSIGN_OR_RETURN(records.leases[static_cast<size_t>(lane)],
                        co_await sql::ReadJobLease(txn.get(), LeaseNameOf(lane)));
  }
  co_await txn->Rollback();
  co_return records;
}

Task<sql::SqlResult<bool>> ChangeBackupRecords(kv::Db* db, BackupChange change) {
  bool changed = false;
  sql::TxnStep step = [&](kv::Txn* txn) { return ApplyBackupChange(txn, &change, &changed); };
  CO_RETURN_IF_ERROR(co_await sql::CommitWithRetries(db, std::move(step)));
  co_return changed;
}

}  // namespace steno::server
