// The versions of the composite types whose values a session's temporary tables hold. Another
// session that drops or alters a field can neither see nor rewrite these tables.
//
// Thread-compatible.
#pragma once

#include <map>

#include "sql/catalog/catalog_view.h"
#include "sql/temporary/temporary_store.h"

namespace steno::sql {

class TemporaryLayouts {
 public:
  // Called after binding. 55000 if the statement uses a table whose rows no longer fit their types.
  SqlStatus Check(CatalogView* view, const TemporaryStore& store);
  // Called after the session's own DDL, with the relations that it has read or written.
  void Follow(const std::map<DescriptorId, Relation>& relations);
  // Forgets dropped tables. REQUIRES: no rollback can bring one back.
  void Prune(const TemporaryStore& store);

 private:
  SqlStatus CheckType(const TableDescriptor& table, TypeId id, const CatalogView& view,
                      const TemporaryStore& store);

  std::map<DescriptorId, std::map<DescriptorId, TypePtr>> types_;  // by table and type
};

}  // namespace steno::sql
