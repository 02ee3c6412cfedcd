// What a historical read may see of a relation (docs/history.md). Pure.
#pragma once

#include "sql/catalog/catalog_view.h"

namespace steno::sql {

// Returns the relation of the past with the owner, privileges and policies of its `last` version,
// and its own in RelationAccess::past. `roles` are those of the past; `last_roles`: see PastAccess.
CatalogView::Loaded WithPresentAccess(CatalogView::Loaded past, RolesPtr roles,
                                      const CatalogView::Loaded& last, RolesPtr last_roles);

}  // namespace steno::sql
