#include "sql/binder/query/item_domain.h"

#include "sql/binder/standalone.h"

namespace steno::sql {

DescriptorId DomainOfItem(const BindContext& context, const ast::Expr* written, const Expr& bound) {
  if (written != nullptr && written->kind == ast::ExprKind::kTypeCast) {
    TypePtr domain;
    const auto type = BindType(ast::As<ast::TypeCast>(*written).type, context.view, &domain);
    return type.has_value() && domain != nullptr ? domain->id : 0;
  }
  // Other expressions may be bound to a mere column too, such as an inlined function.
  const bool is_column = written == nullptr || written->kind == ast::ExprKind::kColumnRef;
  return is_column && bound.kind == ExprKind::kColumn ? context.columns.Get(bound.index).domain : 0;
}

}  // namespace steno::sql
