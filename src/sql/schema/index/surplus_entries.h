// Leaves each row at most one entry in an index that was filled beside writers, whose expressions
// may have given them other values than they gave the builder (ADR 25).
//
// From IndexDescriptor::filled on, a writer replaces an entry that the row really has, so no row
// gains one too many. One snapshot after that shows the rows with entries that the builder would
// not write. These rows are locked, and then get exactly the builder's entry.
//
// Internal to this directory.
#pragma once

#include "sql/schema/own_transaction.h"

namespace steno::sql {

// Works in transactions of its own. Does nothing if the index is gone, or its values cannot vary.
// `after_page` may be empty.
Task<SqlStatus> RemoveSurplusEntries(DescriptorId table, DescriptorId index, SchemaStep after_page,
                                     SchemaContext* context);

}  // namespace steno::sql
