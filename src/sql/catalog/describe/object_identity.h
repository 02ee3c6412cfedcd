// What pg_identify_object() and pg_describe_object() say about an object.
#pragma once

#include <cstdint>

#include "sql/catalog/snapshot/snapshot_index.h"
#include "sql/expr/function_host.h"

namespace steno::sql {

struct ObjectAddressInCatalog {
  uint32_t catalog = 0;  // the OID of pg_class, pg_type, ...
  uint32_t oid = 0;
  uint32_t column = 0;
};

// `names` says which objects are in the search path. 0A000 for the objects of other catalogs.
SqlResult<SystemCatalog::ObjectIdentity> IdentifyObjectAt(const ObjectAddressInCatalog& address,
                                                          const CatalogSnapshot& snapshot,
                                                          const SnapshotIndex& index,
                                                          const SystemCatalog& names);

}  // namespace steno::sql
