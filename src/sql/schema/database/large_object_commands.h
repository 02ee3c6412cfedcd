// Large objects as statements name them. Internal to this directory.
#pragma once

#include "sql/catalog/objects/large_objects.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

inline LargeObjects LargeObjectsOf(const SchemaContext& context) {
  return {context.txn, context.scope.database_id};
}
// `name` is the OID as the statement has it. 42704.
Task<SqlResult<LargeObject>> LockLargeObject(std::string name, SchemaContext* context);
// Returns a line for each of the first objects, in any database, that keep a role from being
// dropped.
Task<SqlResult<std::string>> DescribeLargeObjectsOf(DescriptorId role,
                                                    const CatalogSnapshot* catalog, kv::Txn* txn);

}  // namespace steno::sql
