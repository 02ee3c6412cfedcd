// What a commit that changes the catalog means for the tables of a stream whose changes are read
// from their rows' versions.
#pragma once

#include <vector>

#include "sql/changes/stream_catalog.h"

namespace steno::sql {

// What a subscription adds to TableDescriptor::truncations when it prepares an empty table for a
// bulk load. Consumers may have other rows in that table, so they get only the inserts.
inline constexpr uint32_t kTruncationsOfLoad = kTruncationsOfRewrite / 2;

// In the order in which the parts are sent.
struct CatalogCommit {
  // Tables of the earlier catalog whose storage is dropped or rewritten. The transaction may have
  // changed their rows before.
  std::vector<const StreamTable*> replaced;
  // Likewise, in place of a TRUNCATE message that cannot be sent: all their rows are deletes.
  std::vector<const StreamTable*> deleted;
  // The others are of the later catalog. One for each published table.
  std::vector<const StreamTable*> truncated;
  // Tables whose changes are read as usual. A rewrite itself changes no row.
  std::vector<const StreamTable*> kept;
  // New and truncated tables: all their rows are inserts.
  std::vector<const StreamTable*> filled;
};

CatalogCommit PlanCatalogCommit(const StreamCatalog& before, const StreamCatalog& after);

}  // namespace steno::sql
