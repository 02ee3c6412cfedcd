#include "sql/binder/query/item_domain.h"

#include "sql/binder/expr_binder.h"
#include "sql/binder/standalone.h"

namespace steno::sql {
namespace {

// Only columns and casts have one.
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

}  // namespace

bool IsUnchangedColumn(const BindContext& context, const ast::Expr* written, const Expr& bound) {
  return bound.kind == ExprKind::kColumn &&
         context.columns.Get(bound.index).domain == DomainOfItem(context, written, bound);
}

ColumnId AddItemColumn(BindContext* context, const ast::Expr* written, const Expr& bound,
                       const std::string& name) {
  const DescriptorId domain = DomainOfItem(*context, written, bound);
  const ColumnId id = context->columns.Add({.name = name, .type = bound.type, .domain = domain});
  KeepRowShape(context, bound, id);
  return id;
}

}  // namespace steno::sql
