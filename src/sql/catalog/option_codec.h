// Fields that are stored inside others. Internal to descriptor_codec.cc.
#pragma once

#include <string>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// `streamed`, `enforces_foreign_keys` and the options of other indexes than vector indexes are
// stored as options of the table.
NamedValues PackTableOptions(const TableDescriptor& table);
void UnpackTableOptions(NamedValues stored, TableDescriptor* table);

// Any method but btree is stored before each column's operator class: "gin jsonb_path_ops". So is
// the column's collation: "950:text_pattern_ops".
std::string PackOperatorClass(const IndexDescriptor& index, const IndexColumn& column);
// Sets *method if `stored` has one.
void UnpackOperatorClass(std::string stored, IndexMethodId* method, IndexColumn* column);

}  // namespace steno::sql
