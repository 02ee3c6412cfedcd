// Gathers the foreign keys that a change of a table concerns. Internal to the module and to COPY.
#pragma once

#include <memory>
#include <set>

#include "sql/catalog/catalog_view.h"
#include "sql/plan/foreign_keys.h"

namespace steno::sql {

struct TableChange {
  bool inserts = false;
  bool deletes = false;
  std::set<int> assigned;  // by UPDATE: ordinals
};

// Null where there are none.
SqlResult<std::shared_ptr<const ForeignKeys>> ForeignKeysOf(CatalogView* view,
                                                            const TablePtr& table,
                                                            const TableChange& change);

// The index of the parent that a foreign key to these columns refers to; 0: there is none.
uint32_t ReferencedIndex(const TableDescriptor& parent, const std::vector<uint32_t>& column_ids);
// An index that begins with the columns, in any order; 0: there is none.
uint32_t IndexBeginningWith(const TableDescriptor& table, const std::vector<uint32_t>& column_ids);

}  // namespace steno::sql
