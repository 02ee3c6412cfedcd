// AS OF SYSTEM TIME on a SELECT: binds the query in the catalog of that time.
#pragma once

#include "absl/functional/function_ref.h"
#include "sql/binder/query_binder.h"

namespace steno::sql {

// Calls `bind`, in the past if `body` has the clause. Every table that it finds there is read at
// that time, in subqueries and views too.
SqlResult<BoundQuery> BindAsOf(const ast::QueryBody& body, BindContext* context,
                               absl::FunctionRef<SqlResult<BoundQuery>()> bind);

// For whoever stores a query's values of `type`. BindAsOf refuses past values whose fields differ
// from those that `view` knows, and this makes it know today's.
SqlStatus LoadPresentType(TypeId type, CatalogView* view);

}  // namespace steno::sql
