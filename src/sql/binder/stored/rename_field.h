// Rewrites all stored SQL of a descriptor when a column or a field is renamed. Pure.
#pragma once

#include <vector>

#include "sql/binder/stored/field_search.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/catalog_view.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// Returns whether anything has changed. `policies` are those of `*user`.
// REQUIRES: `view` and `*user` still have the old name.
SqlResult<bool> RenameFieldIn(const FieldRename& rename, Relation* user,
                              std::vector<Policy>* policies, const FormatSettings& settings,
                              CatalogView* view);

}  // namespace steno::sql
