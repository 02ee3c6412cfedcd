#include "server/history_epoch.h"

#include <cstdint>
#include <memory>
#include <string>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"

namespace steno::server {

kv::Key HistoryEpochKey() {
  return kv::keys::Setting("history_epoch");
}

void BeginHistoryEpoch(kv::Txn* txn, kv::Timestamp now) {
  txn->Put(HistoryEpochKey(), std::to_string(now.raw()));
}

Task<kv::KvResult<bool>> CheckHistoryEpoch(kv::Db* db, kv::Timestamp since) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "history epoch", .read_only = true});
  CO_ASSIGN_OR_RETURN(const kv::GetResult read, co_await txn->Get(HistoryEpochKey(), {}));
  uint64_t epoch = 0;
  if (read.value.has_value() && !absl::SimpleAtoi(*read.value, &epoch)) {
    co_return kv::Error{.kind = kv::ErrorKind::kInternal,
                        .message = "the history epoch is corrupt"};
  }
  if (since.raw() >= epoch) co_return true;
  co_return kv::Error{.kind = kv::ErrorKind::kSnapshotTooOld,
                      .message = "steno debug recover may have discarded writes since then"};
}

}  // namespace steno::server
