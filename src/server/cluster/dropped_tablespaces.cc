#include "server/cluster/dropped_tablespaces.h"

#include <memory>
#include <utility>

#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/tablespace_records.h"

namespace steno::server {
namespace {

Task<kv::KvResult<bool>> HasAnyKey(kv::Txn* txn, kv::Span span) {
  for (;;) {
    CO_ASSIGN_OR_RETURN(kv::ScanPage page, co_await txn->Scan(span, {.max_rows = 1}));
    if (!page.rows.rows.empty()) co_return true;
    if (!page.resume.has_value()) co_return false;
    span.start = *std::move(page.resume);
  }
}

// A dropped table that shows no rows may still have old versions, until its own record goes.
Task<kv::KvResult<bool>> IsTablespaceCleared(kv::Txn* txn, kv::TablespaceId id) {
  const kv::Span span = kv::keys::TablespaceSpan(id);
  kv::Span to_clear{kv::keys::DroppedSpan(span.start), kv::keys::DroppedSpan(span.end)};
  CO_ASSIGN_OR_RETURN(const bool awaits_clearing, co_await HasAnyKey(txn, std::move(to_clear)));
  if (awaits_clearing) co_return false;
  CO_ASSIGN_OR_RETURN(const bool has_rows, co_await HasAnyKey(txn, span));
  co_return !has_rows;
}

Task<kv::KvResult<bool>> ForgetIfCleared(kv::Db* db, kv::TablespaceId id) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "dropped tablespace"});
  CO_ASSIGN_OR_RETURN(const bool is_cleared, co_await IsTablespaceCleared(txn.get(), id));
  if (!is_cleared) co_return false;
  // A restore may have brought the id back into use.
  CO_ASSIGN_OR_RETURN(const bool is_dropped, co_await kv::IsTablespaceDropped(txn.get(), id));
  if (!is_dropped) co_return false;
  txn->Delete(kv::TablespaceRecordKey(id));
  CO_RETURN_IF_ERROR(co_await txn->Commit());
  co_return true;
}

}  // namespace

Task<void> ForgetClearedTablespaces(kv::Db* db, std::vector<kv::TablespaceId> dropped) {
  for (const kv::TablespaceId id : dropped) {
    const kv::KvResult<bool> forgotten = co_await ForgetIfCleared(db, id);
    if (forgotten.has_value()) continue;
    LOG_INFO("planner: a dropped tablespace stays for now tablespace={} reason={}", id,
             forgotten.error().message);
  }
}

Task<std::set<kv::TablespaceId>> FindClearedTablespaces(kv::Db* db,
                                                        std::set<kv::TablespaceId> ids) {
  std::set<kv::TablespaceId> cleared;
  for (const kv::TablespaceId id : ids) {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "tablespaces", .read_only = true});
    const kv::KvResult<bool> is_cleared = co_await IsTablespaceCleared(txn.get(), id);
    co_await txn->Rollback();
    // After a failure it is looked at again.
    if (is_cleared.has_value() && *is_cleared) cleared.insert(id);
  }
  co_return cleared;
}

}  // namespace steno::server
