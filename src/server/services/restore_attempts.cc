#include "server/services/restore_attempts.h"

#include <functional>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "kv/api/restore_key.h"
#include "kv/api/txn_retries.h"

namespace steno::server {
namespace {

Task<kv::KvResult<int64_t>> ReadRestoreAttempt(kv::Txn* txn, kv::LockStrength lock) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult read,
                      co_await txn->Get(kv::RestoreAttemptKey(), {.lock = lock}));
  int64_t attempt = 0;
  if (absl::SimpleAtoi(read.value.value_or("0"), &attempt)) co_return attempt;
  co_return kv::Error{.kind = kv::ErrorKind::kInternal,
                      .message = "the counter of restores is corrupt"};
}

kv::KvResult<bool> RequireNewestAttempt(bool is_newest) {
  if (is_newest) return true;
  return kv::Error{.kind = kv::ErrorKind::kRetry, .message = kRestoreOvertaken};
}

// Returns whether `attempt` is the newest.
Task<kv::KvResult<bool>> EndNewerAttempt(int64_t attempt, kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const int64_t newest,
                      co_await ReadRestoreAttempt(txn, kv::LockStrength::kNone));
  if (newest != attempt) txn->Put(kv::RestoreAttemptKey(), std::to_string(newest + 1));
  co_return newest == attempt;
}

}  // namespace

Task<kv::KvResult<int64_t>> NextRestoreAttempt(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const int64_t newest,
                      co_await ReadRestoreAttempt(txn, kv::LockStrength::kExclusive));
  txn->Put(kv::RestoreAttemptKey(), std::to_string(newest + 1));
  co_return newest + 1;
}

Task<kv::KvResult<bool>> CheckRestoreAttempt(kv::Txn* txn, int64_t attempt) {
  CO_ASSIGN_OR_RETURN(const int64_t newest,
                      co_await ReadRestoreAttempt(txn, kv::LockStrength::kNone));
  co_return RequireNewestAttempt(newest == attempt);
}

Task<kv::KvResult<bool>> ConfirmRestoreAttempt(kv::Db* db, int64_t attempt) {
  Task<kv::KvResult<bool>> ended =
      kv::RunInTxn<bool>(db, {.label = "restore"}, {.repeats_ambiguous = true},
                         std::bind_front(EndNewerAttempt, attempt));
  CO_ASSIGN_OR_RETURN(const bool is_newest, co_await std::move(ended));
  co_return RequireNewestAttempt(is_newest);
}

Task<kv::KvResult<bool>> FinishRestoreAttempt(kv::Txn* txn, int64_t attempt) {
  CO_ASSIGN_OR_RETURN(const int64_t next, co_await NextRestoreAttempt(txn));
  co_return RequireNewestAttempt(next == attempt + 1);
}

}  // namespace steno::server
