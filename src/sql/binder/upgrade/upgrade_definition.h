// Turns the text of a catalog before format 9 into stored trees (ADR 44). Pure.
//
// The text is bound as always, and the tree keeps what was found. Then both are bound again, and
// must give equal expressions. What fails stays text, which works as well as it did before.
#pragma once

#include <string_view>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/upgrade/old_definitions.h"

namespace steno::sql {

SqlResult<StoredQuery> UpgradeQuery(const StoredQuery& query, CatalogView* view);
SqlResult<StoredSql> UpgradeBody(const Routine& routine, std::string_view name, CatalogView* view);

// The DefinitionConverter for finalizing and for restores.
CatalogSnapshot UpgradeDefinitions(const CatalogSnapshot& catalog, ConversionStage stage,
                                   std::vector<std::string>* failures);

}  // namespace steno::sql
