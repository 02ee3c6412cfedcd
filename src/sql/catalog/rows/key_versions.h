// Keys of texts by the rules of a language are made by a library, whose next version may sort
// otherwise. Columns note the version of their keys; where a node has another one, it neither reads
// such an index nor adds to it. A partitioned table has the versions of its leaves.
#pragma once

#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// 55000 unless the current statement has the rules of the table's database. It lacks them if its
// session began before the database got them.
SqlStatus CheckTextRules(const TableDescriptor& table);

// Returns the version that this node would note for the column; empty if its keys need none.
std::string KeyVersionHere(const TableDescriptor& table, const ColumnDescriptor& column);

// Whether this node would give every entry of the index the key that it has.
bool HasCurrentKeys(const TableDescriptor& table, const IndexDescriptor& index);

// 55000 where the table cannot be read, or (`writes`) written, by this node.
SqlStatus CheckCurrentKeys(const TableDescriptor& table, bool writes);
// 55000 where this node cannot use the index, whose entries also hold the primary key.
SqlStatus CheckCurrentIndex(const TableDescriptor& table, uint32_t index_id);

// Gives each column this node's version, unless entries with its keys remain from `stored`, the
// table as the catalog has it. Null: the table is new.
void NoteKeyVersions(const TableDescriptor* stored, TableDescriptor* table);

}  // namespace steno::sql
