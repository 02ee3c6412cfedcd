// The catalog as some keys and values of it have it, for who has no transaction to read it with:
// whoever looks into a backup. Pure.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "kv/api/types.h"
#include "sql/catalog/catalog_view.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// `entries`: by key; those of keys::AllAccess(), Comments() and Descriptors(). XX001 where one is
// damaged, or of a later release.
SqlResult<std::shared_ptr<const CatalogSnapshot>> SnapshotOf(
    const std::vector<std::pair<kv::Key, std::string>>& entries);

}  // namespace steno::sql
