// What a historical read may see of a relation (docs/history.md). Pure.
#pragma once

#include "sql/catalog/catalog_view.h"

namespace steno::sql {

// Returns the relation of the past with the owner, privileges and policies of its `last` version,
// and its own in RelationAccess::past. `roles` are those of the past; `last_roles`: see PastAccess.
CatalogView::Loaded WithPresentAccess(CatalogView::Loaded past, RolesPtr roles,
                                      const CatalogView::Loaded& last, RolesPtr last_roles);

// Returns whether two versions of a table or type let the same roles see the same rows. The body of
// a view or function can restrict what it shows, so false for those.
bool GivesSameAccess(const CatalogView::Loaded& past, const CatalogView::Loaded& last);

}  // namespace steno::sql
