// The privilege to call a function.
#pragma once

#include "sql/binder/bind_context.h"
#include "sql/catalog/catalog_view.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// EXECUTE, which everybody has unless it was taken away. Functions in views and in what is stored
// with tables are called by whoever uses these, not by their owners.
SqlStatus CheckMayExecute(CatalogView* view, DescriptorId user, const RoutineDescriptor& all,
                          DescriptorId oid);

// The same for a built-in function, aggregate or window function. A function of an extension also
// needs USAGE on the extension's schema, unless it is part of stored SQL.
SqlStatus CheckMayExecuteBuiltin(const BindContext& context, std::string_view name, uint32_t oid);

// USAGE on pg_catalog or information_schema, if the call names it.
SqlStatus CheckMayNameSchema(const BindContext& context, const ast::FunctionCall& call);

}  // namespace steno::sql
