// Names of relations in texts, as regclass reads them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace steno::sql {

// The parts of a dotted name, folded to lower case unless quoted.
std::vector<std::string> SplitRelationName(std::string_view text);

}  // namespace steno::sql
