#include "server/services/backup_service.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/encoding.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "coord/records.h"
#include "kv/api/export.h"
#include "kv/api/history_epoch.h"
#include "kv/api/keys.h"
#include "kv/api/operation_log_keys.h"
#include "kv/api/tablespace_records.h"
#include "kv/api/txn_retries.h"
#include "kv/txn/bulk/backup_fence.h"
#include "kv/txn/commit/published_goals.h"
#include "kv/txn/commit/replication_factors.h"
#include "kv/txn/settings_watch.h"
#include "server/cluster/history_epoch.h"
#include "server/cluster/pending_recovery.h"
#include "server/cluster/served_time.h"
#include "server/services/backup_holds.h"
#include "server/services/backup_lags.h"
#include "server/services/backup_records.h"
#include "server/services/backup_scheduler.h"
#include "server/services/restore_attempts.h"
#include "server/services/restored_catalog.h"
#include "sql/binder/upgrade/upgrade_definition.h"
#include "sql/catalog/access/log_access.h"
#include "sql/catalog/bootstrap.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/cron_objects.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/catalog/upgrade/steps.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/cron/installation.h"
#include "sql/services/cluster_format.h"
#include "sql/services/dropped_rows.h"
#include "sql/services/load_records.h"

namespace steno::server {
namespace {

constexpr int64_t kExpireEveryNs = 10'000'000'000;
constexpr int64_t kLookEveryNs = 30'000'000'000;
constexpr int64_t kHoldUs = 60'000'000;
constexpr int64_t kHoldEveryNs = 20'000'000'000;
constexpr int64_t kUsPerS = 1'000'000;

absl::Status ToStatus(const kv::Error& error) {
  switch (error.kind) {
    case kv::ErrorKind::kSnapshotTooOld:
    case kv::ErrorKind::kRetry:
      return absl::FailedPreconditionError(error.message);
    case kv::ErrorKind::kUnavailable:
    case kv::ErrorKind::kAmbiguous:
      return absl::UnavailableError(error.message);
    case kv::ErrorKind::kDiskFull:
    case kv::ErrorKind::kTooManyLongKeys:
      return absl::ResourceExhaustedError(error.message);
    default:
      return absl::InternalError(error.message);
  }
}

absl::Status ToStatus(const sql::SqlError& error) {
  return absl::FailedPreconditionError(error.message);
}

// Rows are written ahead of the catalog, which makes them visible. Keys of steno.kv would be there
// at once; so would entries of logs, which may be too many for one transaction.
bool IsRow(kv::KeyView key) {
  return key.starts_with(kv::keys::kTablePrefix) && !coord::AllKeyRows().Contains(key);
}

// Returns the first key of the tablespaces after `last` that have existed between the two times, or
// the end of all keys. A backup must not depend on the range before it, which may hold only logs.
Task<kv::KvResult<kv::Key>> FindNextTablespace(kv::Exporter* exporter, kv::TablespaceId last,
                                               kv::Timestamp after, kv::Timestamp upto) {
  kv::Key first = kv::keys::kGlobalMax;
  const std::set<kv::Timestamp> starts = {kv::Timestamp(), after};
  for (const kv::Timestamp since : starts) {
    kv::Span records{kv::TablespaceRecordKey(last + 1), kv::TablespaceRecordKey(UINT32_MAX)};
    for (;;) {
      CO_ASSIGN_OR_RETURN(const kv::ExportPage page,
                          co_await exporter->Export(records, since, upto));
      kv::VersionReader reader(page.versions);
      if (kv::KeyVersion version; reader.Next(&version)) {
        kv::KeyView encoded = version.key.substr(version.key.size() - sizeof(uint64_t));
        uint64_t id = 0;
        if (!DecodeUint64(&encoded, &id)) co_return kv::keys::TablespaceSpan(last).end;
        first = std::min(first, kv::keys::TablespaceSpan(static_cast<kv::TablespaceId>(id)).start);
        break;
      }
      if (!page.resume.has_value()) break;
      records.start = *page.resume;
    }
  }
  co_return first;
}

// The operation logs serve slots, which are not restored.
Task<kv::KvResult<kv::ExportPage>> ExportWithoutLogs(kv::Exporter* exporter, kv::Span span,
                                                     kv::Timestamp after, kv::Timestamp upto) {
  const kv::TablespaceId tablespace = kv::keys::TablespaceOf(span.start);
  const kv::Span logs{kv::OperationLogsIn(tablespace).start,
                      kv::keys::TablespaceSpan(tablespace).end};
  if (span.start >= span.end) co_return kv::ExportPage();
  if (span.start >= logs.end) co_return co_await exporter->Export(span, after, upto);
  kv::ExportPage page;
  if (span.start < logs.start) {
    const kv::Span before_logs{span.start, std::min(span.end, logs.start)};
    CO_ASSIGN_OR_RETURN(page, co_await exporter->Export(before_logs, after, upto));
  }
  if (page.resume.has_value() || span.end <= logs.end) co_return page;
  CO_ASSIGN_OR_RETURN(const kv::Key next,
                      co_await FindNextTablespace(exporter, tablespace, after, upto));
  if (next < span.end) page.resume = std::max(next, logs.end);
  co_return page;
}

// The time that the newest finished backup holds, in seconds since 1970, as text.
kv::Key LastBackupKey() {
  return kv::keys::Setting("last_backup");
}

// Returns the new value of LastBackupKey(). A slow backup may finish after one of a later time.
Task<kv::KvResult<int64_t>> RaiseLastBackup(kv::Timestamp upto, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult read, co_await txn->Get(sql::BackedUpToKey(), {}));
  int64_t last_us = 0;
  if (!absl::SimpleAtoi(read.value.value_or(""), &last_us) || last_us < upto.wall_us()) {
    last_us = upto.wall_us();
  }
  txn->Put(LastBackupKey(), std::to_string(last_us / kUsPerS));
  txn->Put(sql::BackedUpToKey(), std::to_string(last_us));
  co_return last_us / kUsPerS;
}

// Catalog, settings, and what is to be cleared. Not what is about the nodes of a cluster, and those
// that hold locks.
bool IsRestored(kv::KeyView key) {
  if (key.starts_with(kv::keys::kCatalogPrefix) || sql::AllLogAccess().Contains(key)) return true;
  if (key == LastBackupKey() || key == sql::BackupHoldKey() || key == sql::BackedUpToKey() ||
      key == txn::BackupFenceKey() || key == kv::HistoryEpochKey() || key == BackupLags::Key()) {
    return false;
  }
  // The planner derives these for its own cluster.
  if (key == txn::GoalsKey() || key == txn::GoalsVersionKey() ||
      key == txn::ReplicationFactorsKey()) {
    return false;
  }
  if (BackupScheduleSpan().Contains(key)) return false;
  if (key == ServedTime::Key() || key == PendingRecoveryKey() || BackupHolds().Contains(key))
    return false;
  if (sql::ReplicationSpan().Contains(key) || kv::keys::ProtectedTimes().Contains(key))
    return false;
  return key.starts_with(kv::keys::Setting("").substr(0, 2)) ||
         kv::keys::DroppedSpans().Contains(key);
}

bool BeginsWithTablespace(std::string_view versions) {
  kv::KeyVersion first;
  kv::VersionReader reader(versions);
  return reader.Next(&first) && sql::TablespaceKeys().Contains(first.key);
}

// The command of an earlier release sends tablespaces with the catalog, and omits their rows.
absl::Status TablespacesComeLate() {
  return absl::FailedPreconditionError(
      "the backup has tablespaces, which only `steno restore` of release 0.5 or later restores");
}

// Who held a lease is gone, and so are the locks.
bool IsLastingKey(const kv::KeyVersion& version) {
  if (!coord::AllKeyRows().Contains(version.key)) return false;
  const std::optional<coord::KeyRecord> record = coord::DecodeKey(version.key, *version.value);
  return record.has_value() && record->lease == 0;
}

// No table was ever made: nothing is in the way of the rows to come, or will be cleared there.
Task<absl::Status> CheckNew(kv::Txn* txn) {
  const auto abandoned = co_await sql::IsLoadAbandoned(txn, sql::kRestoreLoad);
  if (!abandoned.has_value()) co_return ToStatus(abandoned.error());
  const auto is_used = co_await sql::HasUserObjects(txn);
  if (!is_used.has_value()) co_return ToStatus(is_used.error());
  const auto dropped = co_await txn->Scan(kv::keys::DroppedSpans(), {.max_rows = 1});
  if (!dropped.has_value()) co_return ToStatus(dropped.error());
  if (!*abandoned && !*is_used && dropped->rows.rows.empty()) co_return absl::OkStatus();
  co_return absl::FailedPreconditionError(
      "this cluster has a database, schema or table of yours, or has had a table: a backup is "
      "restored into a new one (steno init)");
}

Task<absl::Status> StoreInNewCluster(RestoredTablespaces* tablespaces, int64_t attempt,
                                     kv::Txn* txn) {
  CO_RETURN_IF_ERROR(co_await CheckNew(txn));
  const auto lasts = co_await CheckRestoreAttempt(txn, attempt);
  if (!lasts.has_value()) co_return ToStatus(lasts.error());
  const sql::SqlStatus stored = co_await tablespaces->Store(txn);
  if (!stored.has_value()) co_return ToStatus(stored.error());
  const auto committed = co_await txn->Commit();
  co_return committed.has_value() ? absl::OkStatus() : ToStatus(committed.error());
}

// The steps would otherwise run for a format that the migration is about to raise.
Task<absl::Status> CheckMigrated(kv::Txn* txn) {
  const auto format = co_await sql::ReadStoredFormat(txn);
  if (!format.has_value()) co_return ToStatus(format.error());
  if (*format >= kOldestServedFormat) co_return absl::OkStatus();
  co_return absl::UnavailableError("the cluster has yet to migrate its catalog");
}

// Returns the format that a backup states, unless the cluster has not reached it.
Task<absl::StatusOr<ClusterFormat>> AdmitFormat(kv::Db* db, std::string text) {
  int64_t format = 0;
  if (!absl::SimpleAtoi(text, &format)) {
    co_return absl::DataLossError("the backup's steno.format is not a number");
  }
  const std::string has = absl::StrCat("the backup has cluster format ", format);
  if (format > kv::kFormat.highest) {
    co_return absl::FailedPreconditionError(has + ", which needs a later release");
  }
  const kv::ClusterSettings unknown;
  const auto reached = co_await sql::ReadHasFormat(db, &unknown, ClusterFormat{format});
  if (!reached.has_value()) co_return ToStatus(reached.error());
  if (*reached) co_return ClusterFormat{format};
  co_return absl::FailedPreconditionError(
      has + ": upgrade all nodes of this cluster, then run \"steno cluster finalize\"");
}

// Reading the cluster's format fails the commit if the cluster is finalized meanwhile.
Task<absl::Status> UpgradeRestoredCatalog(kv::Txn* txn, ClusterFormat of_backup,
                                          const sql::NameFormats* names) {
  const auto of_cluster = co_await sql::ReadFormatIn(txn);
  if (!of_cluster.has_value()) co_return ToStatus(of_cluster.error());
  if (*of_cluster < of_backup) {
    co_return absl::FailedPreconditionError("the cluster was finalized meanwhile: run it again");
  }
  const sql::CatalogUpgrade upgrade{.from = of_backup,
                                    .to = *of_cluster,
                                    .restored_names = names,
                                    .convert = sql::UpgradeDefinitions};
  const auto upgraded = co_await sql::RunUpgradeSteps(txn, upgrade);
  co_return upgraded.has_value() ? absl::OkStatus() : ToStatus(upgraded.error());
}

// An interrupted restore has left rows, which a backup of another time may lack.
Task<absl::Status> ClearRows(kv::Txn* txn) {
  const kv::Span rows{kv::keys::TableSpan(kv::keys::InDefaultTablespace(sql::kFirstUserId)).start,
                      kv::keys::kGlobalMax};
  for (const kv::Span& span : {kv::keys::TableSpan(sql::LogTable()->key_id()), rows}) {
    const auto page = co_await txn->Scan(span, {.max_rows = 1});
    if (!page.has_value()) co_return ToStatus(page.error());
    if (page->rows.rows.empty() && !page->resume.has_value()) continue;
    const auto cleared = co_await txn->ClearSpan(span);
    if (!cleared.has_value()) co_return ToStatus(cleared.error());
  }
  co_return absl::OkStatus();
}

// Notes large objects of the backup before they are written, unless one would replace one of `own`.
Task<absl::Status> AdmitLargeObjects(kv::Db* db, const std::vector<kv::Key>* keys,
                                     const std::set<kv::Key>* own) {
  if (keys->empty()) co_return absl::OkStatus();
  for (const kv::Key& key : *keys) {
    if (!own->contains(key)) continue;
    const auto decoded = sql::DecodeLargeObjectKey(key);
    if (!decoded.has_value()) co_return ToStatus(decoded.error());
    co_return absl::FailedPreconditionError(
        absl::StrCat("both this cluster and the backup have a large object ", decoded->oid,
                     ": remove it with lo_unlink(), or restore into a new cluster (steno init)"));
  }
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "restore"});
  NoteRestoredLargeObjects(txn.get(), *keys);
  const auto committed = co_await txn->Commit();
  co_return committed.has_value() ? absl::OkStatus() : ToStatus(committed.error());
}

// Allocates table ids that only a restore will use, and returns the first.
Task<absl::StatusOr<uint32_t>> ReserveTableIds(kv::Db* db, uint32_t count) {
  const auto first = co_await sql::AllocateDescriptorIds(db, count);
  if (!first.has_value()) co_return absl::UnavailableError(first.error().message);
  const kv::Span tables{kv::keys::TableSpan(kv::keys::InDefaultTablespace(*first)).start,
                        kv::keys::TableSpan(kv::keys::InDefaultTablespace(*first + count)).start};
  const auto recorded = co_await sql::RecordLoad(db, sql::kRestoreLoad, tables);
  if (!recorded.has_value()) co_return ToStatus(recorded.error());
  co_return *first;
}

}  // namespace

void BackupService::StartScheduler(BackupSchedulerOptions options) {
  scheduler_ = std::make_shared<BackupScheduler>(std::move(options), Rng::FromEntropy());
  schedules_ = true;
}

Task<absl::StatusOr<kv::Timestamp>> BackupService::PinPresent() {
  std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "backup", .read_only = true});
  // Clocks differ: what another node has acknowledged by now may have a time that is yet to come.
  const kv::KvResult<kv::Timestamp> fixed = co_await txn->FixReadTime();
  if (!fixed.has_value()) co_return ToStatus(fixed.error());
  const auto read = co_await txn->Get(kv::keys::Setting("backup"), {});
  if (!read.has_value()) co_return ToStatus(read.error());
  const kv::Timestamp upto = txn->read_timestamp();
  absl::MutexLock lock(&mu_);
  pins_[upto] = {.txn = std::move(txn), .used_ns = clock_->MonotonicNs()};
  KeepExpiring();
  co_return upto;
}

Task<kv::Timestamp> BackupService::Settle(kv::Timestamp upto) {
  const auto below = [upto](kv::Timestamp reads_from) {
    return reads_from.empty() ? reads_from : std::min(reads_from, upto).Prev();
  };
  const kv::Timestamp settled = below(open_reads_.of_reachable());
  if (settled.empty()) co_return settled;
  const kv::KvResult<bool> fenced = co_await txn::RaiseBackupFence(db_, settled);
  // A cluster that takes no writes, as with full disks, can still be backed up.
  if (!fenced.has_value()) co_return below(open_reads_.of_all());
  const kv::KvResult<bool> recorded = co_await RecordBackupLag(db_, upto, settled);
  if (!recorded.has_value()) {
    LOG_WARN("backup: the next one may have to be a full one error={}", recorded.error().message);
  }
  co_return settled;
}

void BackupService::KeepExpiring() {
  if (!std::exchange(expiring_, true)) tasks_.Spawn(executor_, Expire());
}

void BackupService::Touch(kv::Timestamp upto) {
  absl::MutexLock lock(&mu_);
  const auto pin = pins_.find(upto);
  if (pin != pins_.end()) pin->second.used_ns = clock_->MonotonicNs();
}

Task<void> BackupService::Expire() {
  for (;;) {
    co_await Sleep(kExpireEveryNs);
    std::vector<std::unique_ptr<kv::Txn>> ended;
    std::unique_ptr<Restoring> given_up;
    {
      absl::MutexLock lock(&mu_);
      const int64_t now_ns = clock_->MonotonicNs();
      for (auto it = pins_.begin(); it != pins_.end();) {
        if (it->second.used_ns >= now_ns - kIdleNsMax) {
          ++it;
          continue;
        }
        ended.push_back(std::move(it->second.txn));
        it = pins_.erase(it);
      }
      if (restoring_ != nullptr && restoring_->used_ns < now_ns - kRestoreIdleNsMax) {
        given_up = std::move(restoring_);
      }
    }
    // Its rows stay, which nobody sees: somebody may be writing others by now. The next restore
    // clears them, or else sql::DroppedRows does.
    if (given_up != nullptr) co_await given_up->txn->Rollback();
    absl::MutexLock lock(&mu_);
    expiring_ = !pins_.empty() || restoring_ != nullptr;
    if (!expiring_) co_return;
  }
}

Task<absl::StatusOr<rpc::ExportAnswer>> BackupService::Export(rpc::ExportQuery query) {
  rpc::ExportAnswer answer{.upto = query.upto, .settled = {}, .page = {}};
  if (query.span.start == kv::keys::kGlobalMax) {
    co_await NoteLast(query.upto);
    co_await Release(query.upto);
    // The schedule protects the history itself. A pin that lingered would count as an open
    // transaction, and make the backups of the next minute repeat this one's changes.
    if (scheduler() != nullptr && scheduler()->takes_backups()) {
      decltype(pins_)::node_type finished;
      absl::MutexLock lock(&mu_);
      finished = pins_.extract(query.upto);
    }
    co_return answer;
  }
  if (answer.upto.empty()) {
    // Rows that are cleared after the backup's time would fail it, so the hold has to come first.
    const kv::Timestamp began = db_->Now();
    co_await Hold(began);
    const absl::StatusOr<kv::Timestamp> pinned = co_await PinPresent();
    if (!pinned.ok()) co_return pinned.status();
    answer.upto = *pinned;
    co_await Hold(answer.upto);
    co_await Release(began);
    answer.settled = co_await Settle(answer.upto);
  }
  if (query.after >= answer.upto) {
    co_return absl::InvalidArgumentError("the backup would end before it begins");
  }
  Touch(answer.upto);
  co_await Hold(answer.upto);
  kv::KvResult<kv::ExportPage> page =
      co_await ExportWithoutLogs(exporter_, std::move(query.span), query.after, answer.upto);
  Touch(answer.upto);
  if (!page.has_value()) co_return ToStatus(page.error());
  // After the read, which may have waited for the recovery.
  const kv::Timestamp since = query.after.empty() ? answer.upto : query.after;
  const kv::KvResult<bool> same_epoch = co_await CheckHistoryEpoch(db_, since);
  if (!same_epoch.has_value()) co_return ToStatus(same_epoch.error());
  answer.page = *std::move(page);
  co_return answer;
}

Task<void> BackupService::NoteLast(kv::Timestamp upto) {
  std::function<Task<kv::KvResult<int64_t>>(kv::Txn*)> raise =
      std::bind_front(RaiseLastBackup, upto);
  const kv::TxnOptions options{.label = "backup"};
  // Where it fails the next backup notes it.
  const auto last_s = co_await kv::RunInTxn<int64_t>(db_, options, {}, std::move(raise));
  if (last_s.has_value()) last_s_.store(*last_s, std::memory_order_relaxed);
}

Task<void> BackupService::Hold(kv::Timestamp upto) {
  {
    absl::MutexLock lock(&mu_);
    const int64_t now_ns = clock_->MonotonicNs();
    std::erase_if(held_ns_,
                  [now_ns](const auto& one) { return now_ns - one.second >= kHoldEveryNs; });
    if (!held_ns_.emplace(upto, now_ns).second) co_return;
  }
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "backup"});
  RenewBackupHold(txn.get(), upto, db_->Now().wall_us() + kHoldUs);
  // Without it the backup may have to begin anew.
  (void)co_await txn->Commit();
}

Task<void> BackupService::Release(kv::Timestamp upto) {
  {
    absl::MutexLock lock(&mu_);
    held_ns_.erase(upto);
  }
  std::function<Task<kv::KvResult<bool>>(kv::Txn*)> release =
      std::bind_front(ReleaseBackupHold, upto, db_->Now().wall_us());
  const kv::TxnOptions options{.label = "backup"};
  // If it fails, the hold expires.
  (void)co_await kv::RunInTxn<bool>(db_, options, {}, std::move(release));
}

Task<void> BackupService::LookForLast() {
  for (;;) {
    const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "backup", .read_only = true});
    const auto read = co_await txn->Get(LastBackupKey(), {});
    co_await txn->Rollback();
    int64_t last_s = 0;
    if (read.has_value() && read->value.has_value() && absl::SimpleAtoi(*read->value, &last_s)) {
      last_s_.store(last_s, std::memory_order_relaxed);
    }
    co_await Sleep(kLookEveryNs);
  }
}

Task<absl::Status> BackupService::Restore(std::string versions, bool last, uint64_t client,
                                          std::vector<std::string>* remarks) {
  // The last request of an interrupted command may still run, and would fail the next command.
  constexpr int64_t kLookAgainNs = 10'000'000;
  const uint64_t turn = restore_calls_++;
  while (restore_calls_done_.load() != turn) co_await Sleep(kLookAgainNs);
  absl::Status status = co_await RestoreInTurn(std::move(versions), last, client, remarks);
  ++restore_calls_done_;
  co_return status;
}

Task<absl::Status> BackupService::RestoreInTurn(std::string versions, bool last, uint64_t client,
                                                std::vector<std::string>* remarks) {
  if (versions.empty() && !last) co_return co_await BeginRestore(client);
  std::unique_ptr<Restoring> restoring;
  {
    absl::MutexLock lock(&mu_);
    if (restoring_ != nullptr && restoring_->client != client) {
      co_return absl::FailedPreconditionError(kRestoreOvertaken);
    }
    restoring = std::move(restoring_);
  }
  if (restoring == nullptr) {
    co_return absl::FailedPreconditionError("the restore was cut off: run it again");
  }
  absl::Status status;
  if (!last && !restoring->has_versions && BeginsWithTablespace(versions)) {
    status = co_await PlaceTablespaces(std::move(versions), restoring.get());
    if (!status.ok() && !absl::IsAborted(status)) co_return status;
  } else {
    restoring->has_versions = true;
    CO_RETURN_IF_ERROR(co_await TakeVersions(std::move(versions), restoring.get()));
  }
  if (last) co_return co_await FinishRestore(restoring.get(), remarks);
  restoring->used_ns = clock_->MonotonicNs();
  absl::MutexLock lock(&mu_);
  restoring_ = std::move(restoring);
  KeepExpiring();
  co_return status;
}

Task<absl::Status> BackupService::BeginRestore(uint64_t client) {
  std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "restore"});
  const auto attempt = co_await NextRestoreAttempt(txn.get());
  if (!attempt.has_value()) co_return ToStatus(attempt.error());
  absl::Status is_new = co_await CheckMigrated(txn.get());
  if (is_new.ok()) is_new = co_await CheckNew(txn.get());
  if (!is_new.ok()) {
    co_await txn->Rollback();
    co_return is_new;
  }
  const auto begun = co_await txn->Commit();
  if (!begun.has_value()) co_return ToStatus(begun.error());
  const sql::SqlStatus removed = co_await RemoveNotedLargeObjects(db_);
  if (!removed.has_value()) co_return ToStatus(removed.error());
  txn = db_->Begin({.label = "restore"});
  CO_RETURN_IF_ERROR(co_await CheckNew(txn.get()));
  auto large_objects = co_await FindOwnLargeObjects(txn.get());
  if (!large_objects.has_value()) co_return ToStatus(large_objects.error());
  CO_RETURN_IF_ERROR(co_await ClearRows(txn.get()));
  co_await txn->Rollback();
  const auto confirmed = co_await ConfirmRestoreAttempt(db_, *attempt);
  if (!confirmed.has_value()) co_return ToStatus(confirmed.error());
  auto restoring = std::make_unique<Restoring>();
  restoring->client = client;
  restoring->attempt = *attempt;
  restoring->own_large_objects = *std::move(large_objects);
  restoring->txn = db_->Begin({.label = "restore"});
  restoring->used_ns = clock_->MonotonicNs();
  absl::MutexLock lock(&mu_);
  restoring_ = std::move(restoring);
  KeepExpiring();
  co_return absl::OkStatus();
}

Task<absl::Status> BackupService::StoreTablespaces(std::string versions, Restoring* restoring) {
  RestoredTablespaces& tablespaces = restoring->tablespaces;
  kv::VersionReader reader(versions);
  for (kv::KeyVersion version; reader.Next(&version);) {
    if (!sql::TablespaceKeys().Contains(version.key)) co_return TablespacesComeLate();
    CO_RETURN_IF_ERROR(tablespaces.Take(version.value.value_or("")));
  }
  if (reader.damaged()) co_return absl::InvalidArgumentError("the versions are damaged");
  const sql::SqlStatus found = co_await tablespaces.FindNodes(db_);
  if (!found.has_value()) co_return ToStatus(found.error());
  CO_RETURN_IF_ERROR(co_await KeepIdsFree(tablespaces.last_id()));
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "restore"});
  CO_RETURN_IF_ERROR(co_await StoreInNewCluster(&tablespaces, restoring->attempt, txn.get()));
  // It has no writes yet, and must read at a time after this change of the catalog.
  restoring->txn = db_->Begin({.label = "restore"});
  co_return absl::OkStatus();
}

Task<absl::Status> BackupService::PlaceTablespaces(std::string versions, Restoring* restoring) {
  if (restoring->tablespaces.empty()) {
    CO_RETURN_IF_ERROR(co_await StoreTablespaces(std::move(versions), restoring));
  }
  const auto awaited = co_await restoring->tablespaces.Await(db_);
  if (!awaited.has_value()) co_return ToStatus(awaited.error());
  const std::optional<std::string>& reason = *awaited;
  co_return reason.has_value() ? absl::AbortedError(*reason) : absl::OkStatus();
}

Task<absl::Status> BackupService::TakeVersions(std::string versions, Restoring* restoring) {
  kv::RowSorter rows;
  uint64_t last_table = 0;
  std::set<kv::TablespaceId> tablespaces;
  std::vector<kv::Key> large_objects;
  const kv::Span tablespace_keys = sql::TablespaceKeys();
  kv::VersionReader reader(versions);
  for (kv::KeyVersion version; reader.Next(&version);) {
    if (!version.value.has_value()) co_return absl::InvalidArgumentError("a key without a value");
    if (IsRow(version.key)) {
      const sql::TableKeyId table = kv::keys::TableKeyIdOf(version.key);
      if (!restoring->tablespaces.Admits(table.tablespace)) co_return TablespacesComeLate();
      last_table = std::max<uint64_t>(last_table, table.id);
      if (table.tablespace != kv::kDefaultTablespace) tablespaces.insert(table.tablespace);
      rows.Add(version.key, *version.value);
      if (IsVisibleLargeObject(version.key)) large_objects.emplace_back(version.key);
      continue;
    }
    if (tablespace_keys.Contains(version.key)) co_return TablespacesComeLate();
    CO_ASSIGN_OR_RETURN(const bool is_about_ids, restoring->ids.Take(version.key, *version.value));
    if (is_about_ids) continue;
    restoring->names.Take(version.key, *version.value, version.ts);
    if (version.key == kv::keys::Setting(kv::kFormat.name)) {
      const std::string format(*version.value);
      CO_ASSIGN_OR_RETURN(restoring->format, co_await AdmitFormat(db_, format));
    } else if (IsRestored(version.key) || IsLastingKey(version)) {
      restoring->txn->Put(kv::Key(version.key), std::string(*version.value));
    }
  }
  if (reader.damaged()) co_return absl::InvalidArgumentError("the versions are damaged");
  if (rows.empty()) co_return absl::OkStatus();
  CO_RETURN_IF_ERROR(co_await KeepIdsFree(last_table));
  for (const kv::TablespaceId tablespace : tablespaces) {
    const auto recorded = co_await sql::RecordRestoreIn(db_, tablespace);
    if (!recorded.has_value()) co_return ToStatus(recorded.error());
  }
  CO_RETURN_IF_ERROR(
      co_await AdmitLargeObjects(db_, &large_objects, &restoring->own_large_objects));
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "restore"});
  CO_RETURN_IF_ERROR(co_await CheckNew(txn.get()));
  const auto lasts = co_await CheckRestoreAttempt(txn.get(), restoring->attempt);
  if (!lasts.has_value()) co_return ToStatus(lasts.error());
  std::optional<kv::Key> duplicate;
  kv::SortedRows sorted = rows.Sort(&duplicate);
  if (duplicate.has_value()) co_return absl::InvalidArgumentError("a key comes twice");
  auto written = co_await txn->BulkWrite(std::move(sorted), /*must_be_absent=*/false);
  // The end of them is on its way until a write of nothing has its answer.
  if (written.has_value()) written = co_await txn->BulkWrite({}, /*must_be_absent=*/false);
  co_await txn->Rollback();
  if (written.has_value()) written = co_await ConfirmRestoreAttempt(db_, restoring->attempt);
  co_return written.has_value() ? absl::OkStatus() : ToStatus(written.error());
}

Task<absl::Status> BackupService::KeepIdsFree(uint64_t table) {
  if (table < sql::kFirstUserId || table <= ids_free_upto_.load()) co_return absl::OkStatus();
  CO_ASSIGN_OR_RETURN(const uint32_t next, co_await ReserveTableIds(db_, 1));
  if (next < table) {
    const auto more = co_await ReserveTableIds(db_, static_cast<uint32_t>(table) - next);
    if (!more.ok()) co_return more.status();
  }
  ids_free_upto_.store(table);
  co_return absl::OkStatus();
}

Task<absl::Status> BackupService::FinishRestore(Restoring* restoring,
                                                std::vector<std::string>* remarks) {
  kv::Txn* const txn = restoring->txn.get();
  const auto reserved = co_await ReserveBackupIds(db_, &restoring->ids, max_offset_us_);
  if (!reserved.has_value()) co_return ToStatus(reserved.error());
  const auto about_placement = co_await restoring->tablespaces.Finish(txn);
  if (!about_placement.has_value()) co_return ToStatus(about_placement.error());
  // Before the check, so that a table that somebody makes is found there, or fails the commit.
  const sql::SqlStatus deleted = co_await DeleteOwnCatalog(txn);
  if (!deleted.has_value()) co_return ToStatus(deleted.error());
  const sql::SqlStatus given = co_await GiveLargeObjectsToRoot(txn, &restoring->own_large_objects);
  if (!given.has_value()) co_return ToStatus(given.error());
  sql::SqlResult<std::vector<std::string>> roles = std::vector<std::string>();
  {
    // The backup's own tables would be in the way.
    const std::unique_ptr<kv::Txn> other = db_->Begin({.label = "restore", .read_only = true});
    CO_RETURN_IF_ERROR(co_await CheckNew(other.get()));
    roles = co_await ReadCreatedRoles(other.get());
    co_await other->Rollback();
    if (!roles.has_value()) co_return ToStatus(roles.error());
  }
  const auto skipped = co_await SkipRevisions(txn, restoring->ids.revision, db_->Now());
  if (!skipped.has_value()) co_return ToStatus(skipped.error());
  const sql::SqlStatus kept = co_await KeepNotedLargeObjects(db_, txn);
  if (!kept.has_value()) co_return ToStatus(kept.error());
  CO_RETURN_IF_ERROR(co_await UpgradeRestoredCatalog(txn, restoring->format, &restoring->names));
  const auto reset = co_await ResetOwnSettings(txn);
  if (!reset.has_value()) co_return ToStatus(reset.error());
  const auto paused_jobs = co_await sql::cron::PauseJobs(txn);
  if (!paused_jobs.has_value()) co_return ToStatus(paused_jobs.error());
  const bool has_settings = WritesSettings(*txn);
  auto claimed = co_await FinishRestoreAttempt(txn, restoring->attempt);
  if (claimed.has_value()) claimed = co_await sql::ClaimLoad(txn, sql::kRestoreLoad);
  if (!claimed.has_value()) co_return ToStatus(claimed.error());
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) co_return ToStatus(committed.error());
  // A session keeps the defaults that its node knew when it connected.
  if (has_settings) co_await Sleep(2 * txn::kSettingsWatchNs);
  if (remarks == nullptr) co_return absl::OkStatus();
  remarks->insert(remarks->end(), about_placement->begin(), about_placement->end());
  if (!reset->empty()) {
    remarks->push_back("these settings now have their defaults, as in the backup: " +
                       absl::StrJoin(*reset, ", "));
  }
  if (*paused_jobs) remarks->emplace_back(sql::kCronPausedRemark);
  if (!roles->empty()) {
    remarks->push_back("the backup's roles have replaced those of this cluster: " +
                       absl::StrJoin(*roles, ", "));
  }
  co_return absl::OkStatus();
}

}  // namespace steno::server
