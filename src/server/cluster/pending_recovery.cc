#include "server/cluster/pending_recovery.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/history_epoch.h"
#include "kv/api/txn_retries.h"
#include "kv/cluster/recovery.h"
#include "server/cluster/history_epoch.h"
#include "server/cluster/id_repair.h"
#include "server/cluster/lease_repair.h"
#include "sql/cron/installation.h"

namespace steno::server {
namespace {

// How long a node leaves the work to the command, and how long it waits after a failure.
constexpr int64_t kPendingRecoveryWaitNs = 3'000'000'000;

struct PendingAdoptions {
  kv::Timestamp last;                             // empty if no recovery is pending
  uint64_t generation = cluster::kUnseenChanges;  // no adopted range has a lower one
};

Task<kv::KvResult<PendingAdoptions>> GetPendingRecovery(kv::LockStrength lock, kv::Txn* txn) {
  const kv::Key key = PendingRecoveryKey();
  CO_ASSIGN_OR_RETURN(const kv::GetResult read, co_await txn->Get(key, {.lock = lock}));
  PendingAdoptions pending;
  if (!read.value.has_value()) co_return pending;
  const std::pair<std::string, std::string> words = absl::StrSplit(*read.value, ' ');
  uint64_t adopted = 0;
  if (absl::SimpleAtoi(words.first, &adopted) &&
      (words.second.empty() || absl::SimpleAtoi(words.second, &pending.generation))) {
    pending.last = kv::Timestamp(adopted);
    co_return pending;
  }
  co_return kv::Error{
      .kind = kv::ErrorKind::kInternal, .message = "the pending recovery is corrupt", .key = key};
}

Task<kv::KvResult<PendingAdoptions>> ReadPendingRecovery(kv::Db* db) {
  return kv::RunInTxn<PendingAdoptions>(
      db, {.label = "recovery", .read_only = true}, {},
      std::bind_front(GetPendingRecovery, kv::LockStrength::kNone));
}

Task<kv::KvResult<bool>> ChangePendingRecovery(
    kv::Db* db, std::function<Task<kv::KvResult<bool>>(kv::Txn*)> body) {
  return kv::RunInTxn<bool>(db, {.label = "recovery"}, {.repeats_ambiguous = true},
                            std::move(body));
}

Task<kv::KvResult<bool>> RecordAdoption(kv::Timestamp adopted, uint64_t generation, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const PendingAdoptions pending,
                      co_await GetPendingRecovery(kv::LockStrength::kExclusive, txn));
  // The command's last step may have overtaken this write.
  CO_ASSIGN_OR_RETURN(const kv::Timestamp epoch, co_await kv::ReadHistoryEpoch(txn));
  if (adopted <= epoch) co_return true;
  if (!pending.last.empty()) generation = std::min(generation, pending.generation);
  if (adopted > pending.last || generation < pending.generation) {
    txn->Put(PendingRecoveryKey(),
             absl::StrCat(std::max(adopted, pending.last).raw(), " ", generation));
  }
  co_return true;
}

// Ids were skipped from `began` on, when `seen` was pending. Later adoptions remain pending.
Task<kv::KvResult<bool>> RecordRecovery(kv::Timestamp began, kv::Timestamp seen, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const PendingAdoptions pending,
                      co_await GetPendingRecovery(kv::LockStrength::kExclusive, txn));
  // Another task has finished it. A second epoch would invalidate the backups taken since.
  if (pending.last.empty() && !seen.empty()) co_return true;
  if (pending.last <= std::max(began, seen)) txn->Delete(PendingRecoveryKey());
  CO_ASSIGN_OR_RETURN(const kv::Timestamp epoch, co_await kv::ReadHistoryEpoch(txn));
  BeginHistoryEpoch(txn, std::max(epoch, began));
  CO_RETURN_IF_ERROR(co_await sql::cron::PauseJobs(txn));
  co_return true;
}

Task<kv::KvResult<bool>> SkipIdsAndRecord(kv::Db* db, coord::Coordination* coordination,
                                          kv::Timestamp seen) {
  CO_ASSIGN_OR_RETURN(const kv::Timestamp began, co_await TrustedNow(db));
  CO_RETURN_IF_ERROR(co_await SkipLostIds(db));
  CO_ASSIGN_OR_RETURN(const PendingAdoptions pending, co_await ReadPendingRecovery(db));
  // Another task has finished it, so applications may hold new leases.
  if (pending.last.empty() && !seen.empty()) co_return true;
  const auto released = co_await RevokeOutdatedLeases(coordination, pending.generation);
  if (!released.has_value()) {
    co_return kv::Error{.kind = kv::ErrorKind::kUnavailable, .message = released.error().message};
  }
  co_return co_await ChangePendingRecovery(db, std::bind_front(RecordRecovery, began, seen));
}

Task<kv::KvResult<bool>> FinishIfPending(kv::Db* db, coord::Coordination* coordination,
                                         kv::Timestamp adopted) {
  CO_ASSIGN_OR_RETURN(const PendingAdoptions pending, co_await ReadPendingRecovery(db));
  if (pending.last != adopted) co_return true;
  LOG_INFO("recovery: finishing without the command");
  co_return co_await SkipIdsAndRecord(db, coordination, adopted);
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
  CO_ASSIGN_OR_RETURN(const PendingAdoptions pending, co_await ReadPendingRecovery(db));
  co_return co_await SkipIdsAndRecord(db, coordination, pending.last);
}

Task<void> FinishRecoveryAfterAdoption(kv::Db* db, coord::Coordination* coordination,
                                       kv::Timestamp adopted, uint64_t generation) {
  for (;;) {
    const kv::KvResult<bool> recorded =
        co_await ChangePendingRecovery(db, std::bind_front(RecordAdoption, adopted, generation));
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
    const kv::KvResult<PendingAdoptions> pending = co_await ReadPendingRecovery(db);
    if (!pending.has_value()) continue;
    if (!pending->last.empty()) co_await WaitAndFinishRecovery(db, coordination, pending->last);
    co_return;
  }
}

}  // namespace steno::server
