// Collations by their names, and what they do to calls.
#pragma once

#include <string>

#include "sql/catalog/catalog_view.h"
#include "sql/expr/expr.h"
#include "sql/expr/function.h"
#include "sql/parser/ast.h"
#include "sql/types/sql_error.h"
#include "sql/types/text/collation.h"

namespace steno::sql {

struct FoundCollation {
  DescriptorId oid = 0;  // in pg_collation
  Collation rules = Collation::kDefault;
};
// 42704 `collation "x" for encoding "UTF8" does not exist`. `view`: null where only the system's
// collations can be named, and those of stored expressions.
SqlResult<FoundCollation> FindCollation(const ast::Names& name, CatalogView* view);

// Makes of a resolved call one by the rules: its arguments, which have the types of its parameters,
// its result, and the operator where texts are compared. 42P22 where it needs rules and nobody can
// say which; 0A000 for what does not go with rules by which texts that differ are equal.
SqlStatus ApplyRules(Collation rules, ResolvedCall* call, ExprList* args);

// The same of the result alone, for aggregates and window functions.
TypeId ResultBy(Collation rules, TypeId result);

}  // namespace steno::sql
