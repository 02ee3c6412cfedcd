// How a printed query refers to relations that have no alias of their own. After a rename, a
// relation's name may be that of an alias or of another relation in the query, and would then mean
// something else when a dump is restored. Pure.
#pragma once

#include <functional>
#include <string>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// The table of a policy, which cannot be given an alias.
struct OuterTable {
  DescriptorId id = 0;
  std::string qualified_name;  // as SQL
};

// Returns the text with a new alias for each relation whose name is ambiguous, and without the
// aliases that only repeat a name. `name_of` returns a relation's name, not quoted.
std::string WithDistinctAliases(const StoredSql& query,
                                const std::function<std::string(DescriptorId)>& name_of,
                                const OuterTable& outer);

}  // namespace steno::sql
