// Whether values that were made for one version of a composite type fit another. Pure.
#pragma once

#include <span>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/named_type.h"
#include "sql/types/datum.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Whether the later version `second` has only added or renamed fields.
bool HasSameFields(const TypeDescriptor& first, const TypeDescriptor& second);

// 55000 if a value, or a part of it, has fields that its type in `known` does not have.
SqlStatus CheckValuesFit(std::span<const Datum> values, std::span<const Type> types,
                         std::span<const NamedType> known);

}  // namespace steno::sql
