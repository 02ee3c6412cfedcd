// Equal values need not be identical: 1.0 and 1.00, '1 mon' and '30 days', 0 and -0, or 'a' and 'A'
// as citext. A rewrite that puts one value in the place of another needs identity. Thread-safe.
#pragma once

#include "sql/types/datum.h"
#include "sql/types/type.h"

namespace steno::sql {

// Whether no function can tell the values apart. NULL is identical to itself.
bool AreIdentical(const Datum& a, const Datum& b);

// Whether equal values of the type are always identical. False if in doubt.
bool EqualityIsIdentity(Type type);

}  // namespace steno::sql
