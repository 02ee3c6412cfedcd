#include "sql/binder/expr/known_row.h"

#include <algorithm>

#include "sql/expr/function.h"
#include "sql/types/values.h"

namespace steno::sql {

const Expr* RowOf(const Expr& e) {
  if (e.kind == ExprKind::kRow) return &e;
  if (e.kind == ExprKind::kCast && e.type.id == TypeId::kRecord) return RowOf(*e.args[0]);
  // What an outer join may leave out, and a record variable that is NULL.
  if (e.kind == ExprKind::kCase && e.args.back()->kind == ExprKind::kRow)
    return e.args.back().get();
  // See PopulatedRow.
  if (e.kind == ExprKind::kSubscript && e.args[0]->kind == ExprKind::kFunction &&
      e.args[0]->function->name == kJsonRows) {
    const Expr& base = *e.args[0]->args[1];
    return RowOf(base.kind == ExprKind::kCoalesce ? *base.args.back() : base);
  }
  if (e.kind != ExprKind::kCoalesce) return nullptr;
  const Expr* const first = RowOf(*e.args[0]);
  const auto has_same_types = [first](const ExprPtr& arg) {
    const Expr* const row = RowOf(*arg);
    return row != nullptr &&
           std::ranges::equal(row->args, first->args, {}, &Expr::type, &Expr::type);
  };
  return first != nullptr && std::ranges::all_of(e.args, has_same_types) ? first : nullptr;
}

bool IsWholeRow(const Expr& e) {
  const Expr* const row = RowOf(e);
  return row != nullptr && !row->value.is_null() && e.kind != ExprKind::kCoalesce &&
         (e.kind == ExprKind::kRow || (e.args.size() == 3 && IsNullConstant(*e.args[1])));
}

std::string FieldName(const Expr& row, size_t i) {
  if (row.value.is_null()) return "f" + std::to_string(i + 1);
  return std::string(row.value.as_array().elements[i].as_string());
}

ExprPtr FieldNode(const ExprPtr& row, size_t i, const std::string& name, const DeclaredType& type,
                  int position) {
  auto field = std::make_shared<Expr>();
  field->kind = ExprKind::kField;
  field->type = type.base;
  field->domain = type.domain;
  field->collation = type.collation;
  field->args = {row};
  field->index = static_cast<int>(i);
  field->name = name;
  field->position = position;
  return field;
}

ExprPtr WithoutFieldNames(const ExprPtr& e) {
  return Rewrite(e, [](const ExprPtr& node) -> ExprPtr {
    if (node->kind != ExprKind::kRow) return nullptr;
    auto row = std::make_shared<Expr>(*node);
    row->value = Datum::Null();
    return row;
  });
}

}  // namespace steno::sql
