// Recognizes the default of a serial column. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "sql/stored/stored_sql.h"

namespace steno::sql {

// Returns the id of the sequence if `expression` is a call of nextval() and at most a cast.
std::optional<uint32_t> SequenceOfNextval(const StoredSql& expression);

}  // namespace steno::sql
