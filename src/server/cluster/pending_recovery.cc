#include "server/cluster/pending_recovery.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/history_epoch.h"
#include "kv/api/txn_retries.h"
#include "server/cluster/history_epoch.h"
#include "server/cluster/id_repair.h"
#include "server/cluster/lease_repair.h"
#include "sql/cron/installation.h"

namespace steno::server {
namespace {

// How long a node leaves the work to the command, and how long it waits after a failure.
constexpr int64_t kPendingRecoveryWaitNs = 3'000'000'000;

// Returns the time of the last adoption, which is empty if no recovery is pending.
Task<kv::KvResult<kv::Timestamp>> GetPendingRecovery(kv::LockStrength lock, kv::Txn* txn) {
  const kv::Key key = PendingRecoveryKey();
  CO_ASSIGN_OR_RETURN(const kv::GetResult read, co_await txn->Get(key, {.lock = lock}));
  uint64_t adopted = 0;
  if (!read.value.has_value() || absl::SimpleAtoi(*read.value, &adopted)) {
    co_return kv::Timestamp(adopted);
  }
  co_return kv::Error{
      .kind = kv::ErrorKind::kInternal, .message = "the pending recovery is corrupt", .key = key};
}

Task<kv::KvResult<kv::Timestamp>> ReadPendingRecovery(kv::Db* db) {
  return kv::RunInTxn<kv::Timestamp>(db, {.label = "recovery", .read_only = true}, {},
                                     std::bind_front(GetPendingRecovery, kv::LockStrength::kNone));
}

Task<kv::KvResult<bool>> ChangePendingRecovery(
    kv::Db* db, std::function<Task<kv::KvResult<bool>>(kv::Txn*)> body) {
  return kv::RunInTxn<bool>(db, {.label = "recovery"}, {.repeats_ambiguous = true},
                            std::move(body));
}

Task<kv::KvResult<bool>> RecordAdoption(kv::Timestamp adopted, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::Timestamp pending,
                      co_await GetPendingRecovery(kv::LockStrength::kExclusive, txn));
  // The command's last step may have overtaken this write.
  CO_ASSIGN_OR_RETURN(const kv::Timestamp epoch, co_await kv::ReadHistoryEpoch(txn));
  if (adopted > std::max(pending, epoch)) {
    txn->Put(PendingRecoveryKey(), std::to_string(adopted.raw()));
  }
  co_return true;
}

// Ids were skipped from `began` on, when `seen` was pending. Later adoptions remain pending.
Task<kv::KvResult<bool>> RecordRecovery(kv::Timestamp began, kv::Timestamp seen, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const kv::Timestamp pending,
                      co_await GetPendingRecovery(kv::LockStrength::kExclusive, txn));
  // Another task has finished it. A second epoch would invalidate the backups taken since.
  if (pending.empty() && !seen.empty()) co_return true;
  if (pending <= std::max(began, seen)) txn->Delete(PendingRecoveryKey());
  CO_ASSIGN_OR_RETURN(const kv::Timestamp epoch, co_await kv::ReadHistoryEpoch(txn));
  BeginHistoryEpoch(txn, std::max(epoch, began));
  CO_RETURN_IF_ERROR(co_await sql::cron::PauseJobs(txn));
  co_return true;
}

Task<kv::KvResult<bool>> SkipIdsAndRecord(kv::Db* db, coord::Coordination* coordination,
                                          kv::Timestamp seen) {
  const kv::Timestamp began = db->Now();
  CO_RETURN_IF_ERROR(co_await SkipLostIds(db));
  if (const auto released = co_await RevokeOutdatedLeases(coordination); !released.has_value()) {
    co_return kv::Error{.kind = kv::ErrorKind::kUnavailable, .message = released.error().message};
  }
  co_return co_await ChangePendingRecovery(db, std::bind_front(RecordRecovery, began, seen));
}

Task<kv::KvResult<bool>> FinishIfPending(kv::Db* db, coord::Coordination* coordination,
                                         kv::Timestamp adopted) {
  CO_ASSIGN_OR_RETURN(const kv::Timestamp pending, co_await ReadPendingRecovery(db));
  if (pending != adopted) co_return true;
  LOG_INFO("recovery: finishing without the command");
  co_return co_await SkipIdsAndRecord(db, coordination, pending);
}

Task<void> WaitAndFinishRecovery(kv::Db* db, coord::Coordination* coordination,
                                 kv::Timestamp adopted) {
  for (;;) {
    co_await Sleep(kPendingRecoveryWaitNs);
    const kv::KvResult<bool> finished = co_await FinishIfPending(db, coordination, adopted);
    if (finished.has_value()) co_return;
    LOG_WARN("recovery: cannot finish yet error={}", finished.error().message);
  }
}

}  // namespace

Task<kv::KvResult<bool>> FinishRecovery(kv::Db* db, coord::Coordination* coordination) {
  CO_ASSIGN_OR_RETURN(const kv::Timestamp pending, co_await ReadPendingRecovery(db));
  co_return co_await SkipIdsAndRecord(db, coordination, pending);
}

Task<void> FinishRecoveryAfterAdoption(kv::Db* db, coord::Coordination* coordination,
                                       kv::Timestamp adopted) {
  for (;;) {
    const kv::KvResult<bool> recorded =
        co_await ChangePendingRecovery(db, std::bind_front(RecordAdoption, adopted));
    if (recorded.has_value()) break;
    LOG_WARN("recovery: cannot record the adoption yet error={}", recorded.error().message);
    co_await Sleep(kPendingRecoveryWaitNs);
  }
  co_await WaitAndFinishRecovery(db, coordination, adopted);
}

Task<void> ResumePendingRecovery(kv::Db* db, coord::Coordination* coordination) {
  for (;;) {
    co_await Sleep(kPendingRecoveryWaitNs);
    // Failures are normal while the cluster starts.
    const kv::KvResult<kv::Timestamp> pending = co_await ReadPendingRecovery(db);
    if (!pending.has_value()) continue;
    if (!pending->empty()) co_await WaitAndFinishRecovery(db, coordination, *pending);
    co_return;
  }
}

}  // namespace steno::server
