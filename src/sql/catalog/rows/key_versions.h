// Keys of texts by the rules of a language are made by a library, whose next version may sort
// otherwise. Columns note the version of their keys; where a node has another one, it neither reads
// such an index nor adds to it.
#pragma once

#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Whether this node would give every entry of the index the key that it has.
bool HasCurrentKeys(const TableDescriptor& table, const IndexDescriptor& index);

// 55000 where the table cannot be read, or (`writes`) written, by this node.
SqlStatus CheckCurrentKeys(const TableDescriptor& table, bool writes);

}  // namespace steno::sql
