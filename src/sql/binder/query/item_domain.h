// The domain of an item of a select list. Expressions know only base types. Pure.
#pragma once

#include "sql/binder/bind_context.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// That of a column or of a cast to one; else 0. `written` is null for a column of `*`.
DescriptorId DomainOfItem(const BindContext& context, const ast::Expr* written, const Expr& bound);

}  // namespace steno::sql
