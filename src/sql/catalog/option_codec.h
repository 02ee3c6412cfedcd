// Fields that are stored inside older ones, where every release reads and keeps them, or in an
// older spelling. Internal to descriptor_codec.cc.
#pragma once

#include <string>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// `streamed` and `enforces_foreign_keys` are stored as options of the table.
NamedValues PackTableOptions(const TableDescriptor& table);
void UnpackTableOptions(NamedValues stored, TableDescriptor* table);

// Any method but btree is stored before each column's operator class: "gin jsonb_path_ops". From
// format 8 on, so is the column's collation: "950:text_pattern_ops".
std::string PackOperatorClass(const IndexDescriptor& index, const IndexColumn& column);
// Sets *method if `stored` has one.
void UnpackOperatorClass(std::string stored, IndexMethodId* method, IndexColumn* column);

// Before release 0.5, SET "Search_Path" was stored in that case, and its schemas without quotes.
NamedValues::value_type UnpackRoutineSetting(std::string name, std::string value);

}  // namespace steno::sql
