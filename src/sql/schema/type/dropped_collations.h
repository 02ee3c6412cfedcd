// Domains and fields store the rules of a collation but not its id, so they do not depend on it.
#pragma once

#include <set>

#include "sql/schema/schema_change.h"
#include "sql/types/text/collation.h"

namespace steno::sql {

// After collations have been dropped: fails if a table or type uses one of their rules that no
// remaining collation has. 2BP01, or 0A000 with CASCADE.
Task<SqlStatus> CheckRulesKeepName(std::set<Collation> dropped, std::string what,
                                   ast::DropBehavior behavior, SchemaContext* context);

}  // namespace steno::sql
