#include "sql/catalog/catalog_format.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/numbers.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/types/errors.h"

namespace steno::sql {

bool RestsOnOldFormat(std::span<const kv::Guard> name_guards) {
  static const auto* const key = new kv::Key(kv::keys::Setting(kv::kFormat.name));
  return std::ranges::count(name_guards, *key, &kv::Guard::key) > 0;
}

// Finalizing changes the format and the descriptors in one transaction, so the format has to come
// from the same snapshot as they do. The node's copy of the setting may lag or lead.
Task<SqlResult<CatalogView::LoadedFormat>> Catalog::LoadFormat(kv::Txn* txn) {
  {
    absl::MutexLock lock(&mu_);
    if (!newest_format_since_.empty() && txn->read_timestamp() >= newest_format_since_) {
      co_return CatalogView::LoadedFormat();
    }
  }
  kv::Key key = kv::keys::Setting(kv::kFormat.name);
  const auto stored = co_await txn->Get(key, {.recurs = true});
  if (!stored.has_value()) co_return FromKvError(stored.error());
  // A cluster serves only after it has stored a format, so this is a map without a cluster.
  if (!stored->value.has_value()) co_return CatalogView::LoadedFormat();
  int64_t number = 0;
  if (!absl::SimpleAtoi(*stored->value, &number)) {
    co_return errors::DataCorrupted("the setting steno.format is not a number");
  }
  if (ClusterFormat{number} < kNewestFormat) {
    co_return CatalogView::LoadedFormat{ClusterFormat{number},
                                        kv::Guard{std::move(key), stored->version}};
  }
  absl::MutexLock lock(&mu_);
  newest_format_since_ = stored->version;
  co_return CatalogView::LoadedFormat();
}

}  // namespace steno::sql
