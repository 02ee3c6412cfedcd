// RelationFacts over a snapshot of the catalog.
#pragma once

#include <memory>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/snapshot_index.h"
#include "sql/expr/relation_facts.h"

namespace steno::sql {

// Both outlive the result.
std::unique_ptr<RelationFacts> MakeRelationFacts(const CatalogSnapshot* snapshot,
                                                 const SnapshotIndex* index);

}  // namespace steno::sql
