// The checks of domains where values are assigned to variables and results (ADR 43).
#pragma once

#include <vector>

#include "sql/plpgsql/host.h"

namespace steno::sql::plpgsql {

// Whether the type is a domain, or may have one among its parts.
bool HasDomain(const DeclaredType& type, const FormatSettings& settings);
// The same for what the slot holds.
bool HasDomain(const Slot& slot, const FormatSettings& settings);

// The types of the fields of a row value; none if they are not known.
std::vector<DeclaredType> FieldTypesOf(const Value& value, const FormatSettings& settings);

// Checks a value that has been converted from `source` to `target`, unless these are the same.
Task<SqlStatus> CheckConverted(DeclaredType source, DeclaredType target, Datum value, Host* host);
// The same for each field of a row of `shape`. A row without values is NULL.
Task<SqlStatus> CheckConvertedRow(std::vector<DeclaredType> sources, ShapePtr shape,
                                  const Row* values, Host* host);
// Assigns as Assign does, and checks the result. A failure leaves the slot as it was.
Task<SqlStatus> AssignChecked(Slot* slot, Value value, Host* host);

}  // namespace steno::sql::plpgsql
