// Finds out whether slots need row versions, because a table that they can stream had no mark at
// some time. A table can lose and regain its mark, or be dropped, between two looks at the catalog.
#pragma once

#include <vector>

#include "kv/api/changes.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/replication/capture.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct CatalogHistory {
  const CatalogSnapshot& present;
  kv::Timestamp now;
  const std::vector<kv::Change>& changes;  // all from some time up to `now`, newest first
};

// Returns the last time at which a commit may have changed a table without a mark that `capture`
// covers. Returns an empty time if the history has no such table.
SqlResult<kv::Timestamp> LastUnloggedTime(const CatalogHistory& history, DescriptorId database,
                                          Capture capture);

}  // namespace steno::sql
