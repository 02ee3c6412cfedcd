// Operator classes of indexes that look inside of values (catalog/inverted_index.h). Internal.
#pragma once

#include <string>
#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Returns whether a column with this method and class makes its index an inverted one.
bool NeedsInverted(std::string_view method, std::string_view operator_class, TypeId type);
// Returns the class as definitions show it: empty for the type's default. 42704, 42804.
SqlResult<std::string> InvertedClass(std::string_view method, std::string_view operator_class,
                                     TypeId type);
// Checks that the indexes over the column can hold its type. 42704, 42804.
SqlStatus CheckIndexesOver(const TableDescriptor& table, const ColumnDescriptor& column);

}  // namespace steno::sql
