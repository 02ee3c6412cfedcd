// RelationFacts over a snapshot of the catalog.
#pragma once

#include <memory>

#include "sql/catalog/catalog_view.h"
#include "sql/expr/relation_facts.h"

namespace steno::sql {

// `snapshot` outlives the result.
std::unique_ptr<RelationFacts> MakeRelationFacts(const CatalogSnapshot* snapshot);

}  // namespace steno::sql
