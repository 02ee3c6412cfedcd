// Stored expressions take the fields of a row by name. These functions rewrite them when a field
// is renamed, and return whether anything changed. Pure.
#pragma once

#include <string>

#include "sql/catalog/access/access.h"
#include "sql/catalog/catalog_view.h"

namespace steno::sql {

struct FieldRename {
  DescriptorId type = 0;  // a composite type, or the RowTypeId of a relation
  std::string from;
  std::string to;
};

// Covers defaults, generated columns, indexes, checks, triggers, and policies without subqueries.
// REQUIRES: `view` still has the old name.
SqlResult<bool> RenameFieldIn(const FieldRename& rename, TableDescriptor* table,
                              RelationAccess* access, CatalogView* view);
// The same for the default and the checks of a domain.
SqlResult<bool> RenameFieldIn(const FieldRename& rename, TypeDescriptor* domain, CatalogView* view);

}  // namespace steno::sql
