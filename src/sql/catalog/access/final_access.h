// The privileges that a table, view or schema had when it was dropped, for historical reads.
//
// What the dropping transaction itself changed is in no version of the object, so it writes a
// record. Records are read as of their commit. Later transactions can therefore reuse their keys,
// and nothing has to delete them. Internal to the module.
#pragma once

#include "kv/api/txn.h"
#include "sql/catalog/catalog_view.h"

namespace steno::sql {

// Both are called before the object is deleted. They write nothing unless `txn` has changed it.
void RecordFinalAccess(kv::Txn* txn, const Relation& relation);
void RecordFinalPlace(kv::Txn* txn, DescriptorId place);

// Both take the last version before the drop, and a transaction as of the drop.
Task<SqlResult<CatalogView::Loaded>> WithFinalAccess(CatalogView::Loaded last, kv::Txn* txn);
Task<SqlResult<RolesPtr>> WithFinalPlace(RolesPtr last, DescriptorId place, kv::Txn* txn);

}  // namespace steno::sql
