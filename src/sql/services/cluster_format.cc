#include "sql/services/cluster_format.h"

#include <algorithm>
#include <memory>

#include "base/status_macros.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/upgrade/steps.h"

namespace steno::sql {

Task<SqlResult<bool>> ReadHasFormat(kv::Db* db, const kv::ClusterSettings* settings,
                                    kv::ClusterFormat format) {
  if (IsKnownToHaveFormat(settings, format)) co_return true;
  CO_ASSIGN_OR_RETURN(const ClusterFormat stored, co_await ReadFormat(db, settings));
  co_return stored >= format;
}

ClusterFormat KnownFormat(const kv::ClusterSettings* settings) {
  if (settings == nullptr) return kNewestFormat;
  if (!settings->known()) return kOldestServedFormat;
  return std::max(ClusterFormat{settings->Get(kv::kFormat)}, kOldestServedFormat);
}

Task<SqlResult<ClusterFormat>> ReadFormat(kv::Db* db, const kv::ClusterSettings* settings) {
  if (IsKnownToHaveFormat(settings, kNewestFormat)) co_return kNewestFormat;
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "format", .read_only = true});
  SqlResult<ClusterFormat> format = co_await ReadFormatIn(txn.get());
  co_await txn->Rollback();
  co_return format;
}

Task<SqlResult<ClusterFormat>> ReadFormatIn(kv::Txn* txn) {
  const kv::KvResult<ClusterFormat> stored = co_await ReadStoredFormat(txn);
  if (!stored.has_value()) co_return FromKvError(stored.error());
  co_return std::max(*stored, kOldestServedFormat);
}

}  // namespace steno::sql
