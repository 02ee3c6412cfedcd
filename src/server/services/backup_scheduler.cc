#include "server/services/backup_scheduler.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "runtime/run_on.h"

namespace steno::server {
namespace {

constexpr int64_t kSchedulerStepUs = 1'000'000;

std::string SecondsCell(int64_t time_us) {
  return time_us == 0 ? "" : std::to_string(time_us / 1'000'000);
}

monitor::TextRow RowOfRun(const BackupRun& run) {
  return {std::string(NameOf(run.kind)), std::string(NameOf(run.state)),
          std::to_string(run.node),      SecondsCell(run.started_us),
          SecondsCell(run.ended_us),     SecondsCell(run.upto.wall_us()),
          std::to_string(run.bytes),     run.message};
}

std::string DescribeDifference(const BackupConfig& own, const BackupConfig& stored) {
  const std::string flag = own.location != stored.location ? "--backup-to=" + stored.location
                           : own.key_id != stored.key_id   ? "another --backup-key-file"
                                                           : "another --backup-keep";
  return "this node takes no backups while other nodes run with " + flag;
}

Task<sql::SqlResult<bool>> ReadyBackupChange(bool changed) {
  co_return changed;
}

Task<sql::SqlResult<bool>> ReleaseIfHeld(const sql::JobLease* lease, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const bool held, co_await lease->Fence(txn));
  if (!held) co_return false;
  CO_RETURN_IF_ERROR(co_await lease->Release(txn));
  co_return true;
}

// For a change that reads and writes no other record.
Task<sql::SqlStatus> CommitBackupChange(kv::Db* db, std::function<bool(BackupRecords*)> change) {
  BackupChange wrapped = [&change](kv::Txn* /*txn*/, BackupRecords* records) {
    return ReadyBackupChange(change(records));
  };
  const sql::SqlResult<bool> changed = co_await ChangeBackupRecords(db, std::move(wrapped));
  if (!changed.has_value()) co_return changed.error();
  co_return sql::SqlStatus();
}

// Returns the present as holds count it: they expire after an hour in which the cluster has served.
int64_t HoldClockUs(kv::Db* db) {
  return db->RetentionHorizon(BackupSchedule::kHoldUs).wall_us() + BackupSchedule::kHoldUs;
}

}  // namespace

BackupScheduler::BackupScheduler(BackupSchedulerOptions options, Rng rng)
    : options_(std::move(options)), rng_(rng) {
  scope_.Spawn(options_.env.executor, Watch());
}

int64_t BackupScheduler::IntervalUs() const {
  return BackupIntervalUs(options_.settings->Get(kv::kGcTtl) * 1000);
}

int64_t BackupScheduler::HeartbeatEveryUs() const {
  return std::clamp(IntervalUs(), kSchedulerStepUs, 10 * kSchedulerStepUs);
}

Task<void> BackupScheduler::Watch() {
  for (;;) {
    if (options_.settings->known()) {
      const sql::SqlStatus status = co_await Step();
      if (!status.has_value()) reads_of_last_heartbeat_ = 0;
      absl::MutexLock lock(&mu_);
      step_error_ = status.has_value() ? "" : status.error().message;
    }
    co_await Sleep((takes_backups() ? kSchedulerStepUs : HeartbeatEveryUs()) * 1000);
  }
}

Task<sql::SqlStatus> BackupScheduler::Step() {
  CO_ASSIGN_OR_RETURN(BackupRecords records, co_await ReadBackupRecords(options_.env.db));
  {
    absl::MutexLock lock(&mu_);
    records_ = records;
    read_us_ = NowUs();
  }
  for (const BackupLane lane : kBackupLanes) {
    const int64_t expires_us = records.lease(lane).expires_us;
    if (!records.schedule.ExpireHold(lane, expires_us, HoldClockUs(options_.env.db))) continue;
    CO_RETURN_IF_ERROR(co_await ExpireHold(lane, expires_us));
  }
  if (!takes_backups()) co_return sql::SqlStatus();
  if (records.schedule.config() != options_.env.destination->config()) {
    co_return co_await AdoptIfAbandoned(&records);
  }
  CO_RETURN_IF_ERROR(co_await Heartbeat(&records));
  for (const BackupLane lane : kBackupLanes) {
    // A node cannot export a time from before its restart, so the others may resume its run first.
    const sql::UseLease& lease = records.lease(lane);
    const bool was_own = lease.process_id == static_cast<int32_t>(options_.node);
    if (lease.IsHeld(NowUs() - (was_own ? 2 * kSchedulerStepUs : 0))) continue;
    if (runs_here_[static_cast<size_t>(lane)]) continue;
    const bool due = records.schedule.Due(lane, options_.node, NowUs(), IntervalUs()).has_value();
    if (!due || !options_.is_healthy()) continue;
    CO_RETURN_IF_ERROR(co_await Claim(lane));
  }
  co_return sql::SqlStatus();
}

Task<sql::SqlStatus> BackupScheduler::ExpireHold(BackupLane lane, int64_t lease_expires_us) {
  LOG_WARN("backup: no progress for an hour, so garbage collection no longer waits for backups");
  return CommitBackupChange(options_.env.db, [=, this](BackupRecords* records) {
    return records->schedule.ExpireHold(lane, lease_expires_us, HoldClockUs(options_.env.db));
  });
}

Task<sql::SqlStatus> BackupScheduler::Heartbeat(const BackupRecords* seen) {
  if (NowUs() < seen->heartbeat_us + HeartbeatEveryUs()) co_return sql::SqlStatus();
  std::function<bool(BackupRecords*)> beat = [this](BackupRecords* records) {
    records->heartbeat_us = NowUs();
    return records->schedule.config() == options_.env.destination->config();
  };
  co_return co_await CommitBackupChange(options_.env.db, std::move(beat));
}

// It counts its own reads and not the heartbeat's age, because after an outage of the whole cluster
// every heartbeat is old.
Task<sql::SqlStatus> BackupScheduler::AdoptIfAbandoned(const BackupRecords* seen) {
  if (std::exchange(last_heartbeat_us_, seen->heartbeat_us) != seen->heartbeat_us) {
    reads_of_last_heartbeat_ = 0;
  }
  const int64_t silent_us = reads_of_last_heartbeat_++ * kSchedulerStepUs;
  const bool is_first = seen->schedule.config().location.empty();
  if (!is_first && silent_us < 3 * HeartbeatEveryUs() + sql::kUseLeaseUs) {
    co_return sql::SqlStatus();
  }
  const BackupConfig& config = options_.env.destination->config();
  LOG_INFO("backup: the cluster takes backups location={}", config.location);
  std::function<bool(BackupRecords*)> adopt = [&](BackupRecords* records) {
    if (records->heartbeat_us != seen->heartbeat_us) return false;
    records->heartbeat_us = NowUs();
    records->schedule.Adopt(config, NowUs());
    return true;
  };
  co_return co_await CommitBackupChange(options_.env.db, std::move(adopt));
}

// After an ambiguous commit the lease expires, and the run counts as interrupted.
Task<sql::SqlStatus> BackupScheduler::Claim(BackupLane lane) {
  const auto lease = std::make_shared<sql::JobLease>(
      options_.env.db, LeaseNameOf(lane), rng_.Next() | 1, static_cast<int32_t>(options_.node));
  BackupJob job{.cluster = options_.cluster,
                .previous = {},
                .kept_from = {},
                .memory_bytes = options_.memory_bytes};
  BackupChange claim = [&](kv::Txn* txn, BackupRecords* records) {
    BackupSchedule& schedule = records->schedule;
    const auto kind = schedule.Due(lane, options_.node, NowUs(), IntervalUs());
    if (!kind.has_value() || schedule.config() != options_.env.destination->config()) {
      return ReadyBackupChange(false);
    }
    job.kind = *kind;
    job.previous = schedule.Previous();
    if (*kind == BackupKind::kPrune) {
      job.kept_from = options_.env.db->RetentionHorizon(schedule.config().keep_us);
    }
    schedule.Begin(lane, *kind, options_.node, NowUs());
    return lease->Acquire(txn);
  };
  CO_ASSIGN_OR_RETURN(const bool claimed,
                      co_await ChangeBackupRecords(options_.env.db, std::move(claim)));
  if (!claimed) co_return sql::SqlStatus();
  runs_here_[static_cast<size_t>(lane)] = true;
  scope_.Spawn(options_.env.executor, Run(lane, job, lease));
  co_return sql::SqlStatus();
}

Task<void> BackupScheduler::Run(BackupLane lane, BackupJob job,
                                std::shared_ptr<sql::JobLease> lease) {
  BackupWorker worker(&options_.env, &calls_, lane, lease);
  const BackupOutcome outcome =
      co_await RunOn(options_.env.control_executor, &scope_, worker.Run(job));
  if (!outcome.error.empty()) {
    LOG_WARN("backup: a run has failed kind={} error={}", NameOf(job.kind), outcome.error);
  } else if (!outcome.remarks.empty()) {
    LOG_INFO("backup: a run has finished kind={} remarks={}", NameOf(job.kind), outcome.remarks);
  }
  BackupChange end = [&](kv::Txn* txn, BackupRecords* records) {
    // A node with other flags may have replaced the schedule.
    if (records->schedule.running(lane).has_value()) {
      records->schedule.End(lane, outcome, NowUs(), IntervalUs());
    }
    return ReleaseIfHeld(lease.get(), txn);
  };
  const sql::SqlResult<bool> ended = co_await ChangeBackupRecords(options_.env.db, std::move(end));
  if (!ended.has_value()) {
    LOG_WARN("backup: the end of a run was not recorded error={}", ended.error().message);
  }
  runs_here_[static_cast<size_t>(lane)] = false;
}

BackupStatus BackupScheduler::Status() const {
  if (!takes_backups()) return {};
  const BackupConfig& own = options_.env.destination->config();
  const int64_t now_us = NowUs();
  absl::MutexLock lock(&mu_);
  BackupSchedule schedule = records_.schedule;
  if (schedule.config().location.empty()) schedule.Adopt(own, started_us_);
  BackupStatus status{.restorable_us = schedule.RestorableTo().wall_us(),
                      .overdue_us = schedule.OverdueUs(now_us, IntervalUs()),
                      .error = schedule.Error(now_us)};
  if (!step_error_.empty()) {
    status.error = step_error_;
  } else if (schedule.config() != own) {
    status.error = DescribeDifference(own, schedule.config());
  }
  return status;
}

std::vector<monitor::TextRow> BackupScheduler::StatusRows() const {
  if (!takes_backups()) return {};
  const BackupConfig& own = options_.env.destination->config();
  const BackupStatus status = Status();
  return {{std::to_string(options_.node), own.location, fmt::to_string(!own.key_id.empty()),
           SecondsCell(status.restorable_us), fmt::to_string(status.overdue_us > 0), status.error}};
}

std::vector<monitor::TextRow> BackupScheduler::RunRows() const {
  absl::MutexLock lock(&mu_);
  std::vector<monitor::TextRow> rows;
  for (const BackupRun& run : records_.schedule.ended_runs()) rows.push_back(RowOfRun(run));
  for (const BackupLane lane : kBackupLanes) {
    std::optional<BackupRun> run = records_.schedule.running(lane);
    if (!run.has_value()) continue;
    if (!records_.lease(lane).IsHeld(read_us_)) run->state = BackupRunState::kInterrupted;
    rows.push_back(RowOfRun(*run));
  }
  return rows;
}

}  // namespace steno::server
