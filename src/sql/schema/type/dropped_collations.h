// Domains, fields and the columns of CREATE TABLE AS store a collation's rules but not its id, so
// they have no dependency on it.
#pragma once

#include <set>

#include "sql/schema/schema_change.h"
#include "sql/types/text/collation.h"

namespace steno::sql {

// Warns of each table or type that uses one of the rules, if no remaining collation has them.
Task<SqlStatus> WarnOfUnnamedRules(std::set<Collation> dropped, SchemaContext* context);

}  // namespace steno::sql
