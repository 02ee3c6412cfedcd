// The setting by which pg_dump keeps a table's owner from replacing the table with a view, whose
// expressions would run as the dumping role.
#pragma once

#include <string_view>

#include "sql/types/sql_error.h"

namespace steno::sql {

inline constexpr std::string_view kRestrictedKindsSetting = "restrict_nonsystem_relation_kind";

// Returns whether the value lists `view`. It may also list `foreign-table`, of which Steno has
// none. 22023 for anything else.
SqlResult<bool> RestrictsViews(std::string_view value);

}  // namespace steno::sql
