// Collations by their names, and what they do to calls.
#pragma once

#include <string>

#include "sql/binder/bind_context.h"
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

// Where both sort by bytes, a column with COLLATE "C" has the type of one without. They differ in
// the case of letters, so a call that may change it gets the rules in the type of an argument. In a
// definition that is written as a COLLATE, because stored text does not see the column's.
SqlStatus ApplyDeclaredRules(BindContext& context, const ast::FunctionCall* written,
                             ExprList* args);
// The same for ILIKE and regular expressions, after ApplyRules. Does nothing for other functions.
SqlStatus ApplyRulesOfPattern(BindContext& context, const FunctionDef& function, Collation rules,
                              ExprList* args);
// Whether the node is a call that may have another result under "C" than under the default.
bool MayDifferUnderC(const Expr& call);
// Returns the argument of a call in stored text, so that an inlined body does not see its "C".
ExprPtr WithoutDeclaredRules(ExprPtr arg);

// Whether the index has the rules that the items of the conflict target name with COLLATE.
SqlResult<bool> HasCollationsOf(const ast::OnConflict& conflict, const TableDescriptor& table,
                                const IndexDescriptor& index, const BindContext& context);

}  // namespace steno::sql
