#include "kv/txn/bulk/backup_fence.h"

#include <cstdint>
#include <memory>
#include <string>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

Task<kv::KvResult<kv::Timestamp>> ReadFence(kv::Txn* txn, kv::LockStrength lock) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult read,
                      co_await txn->Get(BackupFenceKey(), {.lock = lock}));
  uint64_t raw = 0;
  if (read.value.has_value() && !absl::SimpleAtoi(*read.value, &raw)) {
    co_return kv::Error{.kind = kv::ErrorKind::kInternal, .message = "the backup fence is corrupt"};
  }
  co_return kv::Timestamp(raw);
}

}  // namespace

kv::Key BackupFenceKey() {
  return kv::keys::Setting("backup_fence");
}

Task<kv::KvResult<bool>> RaiseBackupFence(kv::Db* db, kv::Timestamp to) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "backup fence"});
  CO_ASSIGN_OR_RETURN(const kv::Timestamp fence,
                      co_await ReadFence(txn.get(), kv::LockStrength::kExclusive));
  if (fence < to) txn->Put(BackupFenceKey(), std::to_string(to.raw()));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return true;
}

Task<kv::KvResult<bool>> CheckBackupFence(kv::Db* db, kv::Timestamp written_at) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "backup fence", .read_only = true});
  CO_ASSIGN_OR_RETURN(const kv::Timestamp fence,
                      co_await ReadFence(txn.get(), kv::LockStrength::kNone));
  if (written_at > fence) co_return true;
  co_return kv::Error{
      .kind = kv::ErrorKind::kRetry,
      .message = "a backup was taken while the node of this transaction was unreachable"};
}

}  // namespace steno::txn
