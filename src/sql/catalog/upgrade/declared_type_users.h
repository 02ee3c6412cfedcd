// The functions whose results may change when SQL begins to choose overloads by domain, and to
// follow collation "C", once the upgrade from release 0.5 is finalized (ADR 43). Pure.
#pragma once

#include <set>
#include <vector>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// Returns the ids of their descriptors, without those of their callers. Only a body that is a
// string changes, and it is searched for words, so this may overstate a change.
std::set<DescriptorId> FindDeclaredTypeUsers(const std::vector<Relation>& all);

}  // namespace steno::sql
