// The columns of the system catalogs that nodes of earlier releases know. New ones are appended.
#pragma once

#include <cstddef>

#include "base/cluster_format.h"
#include "sql/catalog/descriptor.h"

namespace steno::sql {

// Returns how many of the table's first columns every node of a cluster with `format` has: all,
// unless it is a relation of pg_catalog or information_schema. 0: they lack the relation.
size_t ColumnsKnownIn(ClusterFormat format, const TableDescriptor& table);

}  // namespace steno::sql
