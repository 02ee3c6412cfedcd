// RelationFacts over a snapshot of the catalog.
#pragma once

#include <memory>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/snapshot/snapshot_index.h"
#include "sql/expr/relation_facts.h"

namespace steno::sql {

// The pointers outlive the result. `texts` may be null.
std::unique_ptr<RelationFacts> MakeRelationFacts(const CatalogSnapshot* snapshot,
                                                 const SnapshotIndex* index, QueryTextsMaker texts,
                                                 const DefinitionTexts* definitions);

}  // namespace steno::sql
