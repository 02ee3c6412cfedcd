#include "server/cluster/history_epoch.h"

#include <memory>
#include <string>

#include "base/status_macros.h"
#include "kv/api/history_epoch.h"

namespace steno::server {

void BeginHistoryEpoch(kv::Txn* txn, kv::Timestamp now) {
  txn->Put(kv::HistoryEpochKey(), std::to_string(now.raw()));
}

Task<kv::KvResult<bool>> CheckHistoryEpoch(kv::Db* db, kv::Timestamp since) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "history epoch", .read_only = true});
  CO_ASSIGN_OR_RETURN(const kv::Timestamp epoch, co_await kv::ReadHistoryEpoch(txn.get()));
  if (since >= epoch) co_return true;
  co_return kv::Error{.kind = kv::ErrorKind::kSnapshotTooOld,
                      .message = "steno debug recover may have discarded writes since then"};
}

}  // namespace steno::server
