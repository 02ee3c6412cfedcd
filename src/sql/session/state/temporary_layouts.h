// The versions of the composite types whose values a session's temporary tables hold, and whose
// fields its temporary views name. Another session that changes a field can neither see nor rewrite
// these relations.
//
// Thread-compatible.
#pragma once

#include <map>

#include "sql/catalog/catalog_view.h"
#include "sql/temporary/temporary_store.h"

namespace steno::sql {

class TemporaryLayouts {
 public:
  // Called after binding. 55000 if the statement uses a table whose rows no longer fit their types,
  // or a view in which the name of a field has come to mean another one.
  SqlStatus Check(CatalogView* view, const TemporaryStore& store);
  // Called after the session's own DDL, with the relations that it has read or written.
  void Follow(const std::map<DescriptorId, Relation>& relations, const CatalogView& view);
  // Forgets dropped relations. REQUIRES: no rollback can bring one back.
  void Prune(const TemporaryStore& store);

 private:
  SqlStatus CheckType(const TableDescriptor& table, TypeId id, const CatalogView& view,
                      const TemporaryStore& store);
  SqlStatus CheckNames(const ViewDescriptor& view, const CatalogView& catalog);

  using Types = std::map<DescriptorId, TypePtr>;
  struct ViewTypes {
    StoredSql query;
    Types types;  // as they were when it got that query
  };
  std::map<DescriptorId, Types> types_;  // by table
  std::map<DescriptorId, ViewTypes> views_;
};

}  // namespace steno::sql
