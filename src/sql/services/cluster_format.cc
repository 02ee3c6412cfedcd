#include "sql/services/cluster_format.h"

#include <memory>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/types/errors.h"

namespace steno::sql {

Task<SqlResult<bool>> ReadHasFormat(kv::Db* db, const kv::ClusterSettings* settings,
                                    kv::ClusterFormat format) {
  if (IsKnownToHaveFormat(settings, format)) co_return true;
  CO_ASSIGN_OR_RETURN(const ClusterFormat stored, co_await ReadFormat(db, settings));
  co_return stored >= format;
}

ClusterFormat KnownFormat(const kv::ClusterSettings* settings) {
  if (settings == nullptr) return kNewestFormat;
  if (!settings->known()) return ClusterFormat::kFirst;
  return static_cast<ClusterFormat>(settings->Get(kv::kFormat));
}

Task<SqlResult<ClusterFormat>> ReadFormat(kv::Db* db, const kv::ClusterSettings* settings) {
  if (IsKnownToHaveFormat(settings, kNewestFormat)) co_return kNewestFormat;
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "format", .read_only = true});
  SqlResult<ClusterFormat> format = co_await ReadFormatIn(txn.get());
  co_await txn->Rollback();
  co_return format;
}

Task<SqlResult<ClusterFormat>> ReadFormatIn(kv::Txn* txn) {
  const auto got = co_await txn->Get(kv::keys::Setting(kv::kFormat.name), {});
  if (!got.has_value()) co_return FromKvError(got.error());
  int64_t stored = kv::kFormat.default_value;
  if (got->value.has_value() && !absl::SimpleAtoi(*got->value, &stored)) {
    co_return errors::DataCorrupted("the setting steno.format is not a number");
  }
  co_return static_cast<ClusterFormat>(stored);
}

}  // namespace steno::sql
