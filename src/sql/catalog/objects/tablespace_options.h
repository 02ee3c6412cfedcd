// The options of a tablespace as SQL writes and shows them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/objects/tablespaces.h"

namespace steno::sql {

// Whether the option is part of the goal, and not one of PostgreSQL's.
bool IsPlacementOption(std::string_view name);

// 22023 for an unknown option or a bad value.
SqlStatus SetTablespaceOption(const std::string& name, const std::string& value,
                              Tablespace* tablespace);
// Ignores an unknown option, as PostgreSQL does.
void ResetTablespaceOption(const std::string& name, Tablespace* tablespace);

// pg_tablespace.spcoptions. pg_dumpall pastes these into a statement, so texts are quoted.
std::vector<std::string> TablespaceOptionTexts(const Tablespace& tablespace);

}  // namespace steno::sql
