#include "sql/binder/stored/relation_constant.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/stored/stored_values.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/type_names.h"
#include "sql/catalog/stored_query.h"
#include "sql/catalog/virtual/virtual_table.h"
#include "sql/expr/object_literals.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlResult<ExprPtr> LookUpRelation(BindContext& context, ExprPtr e) {
  const bool named = e->kind == ExprKind::kCast && e->type.id == TypeId::kRegClass &&
                     IsConstant(*e->args[0]) && e->args[0]->type.id == TypeId::kText &&
                     !e->args[0]->value.is_null();
  if (!named || context.view == nullptr) return e;
  // A definition looks nextval('s'::text) up at each use.
  const bool is_text = !IsObjectLiteral(*e);
  if (is_text && (context.resolutions != nullptr || context.mode.prints())) return e;
  std::vector<std::string> parts = SplitRelationName(e->args[0]->value.as_string());
  if (parts.size() > 3) return e;
  parts.insert(parts.begin(), 3 - parts.size(), std::string());
  SqlResult<Relation> found = context.view->FindRelation(parts[0], parts[1], parts[2]);
  if (!found.has_value()) {
    if (is_text && !IsNeedsLoading(found.error())) {
      // The cast reports it if it ever runs, and its position may be one in a stored text.
      auto cast = std::make_shared<Expr>(*e);
      cast->position = 0;
      return ExprPtr(std::move(cast));
    }
    const int position = e->args[0]->position;
    return IsNeedsLoading(found.error()) ? std::move(found).error()
                                         : Positioned(std::move(found).error(), position);
  }
  const DescriptorId id = IdOf(*found);
  if (!context.mode.in_stored_text) {
    const auto type = static_cast<uint32_t>(TypeId::kRegClass);
    NoteLiteral(context, *e->args[0], e->type, {{Reference::Kind::kOid, id, type}});
  }
  auto constant = std::make_shared<Expr>(*MakeConstant(e->type, Datum::Int(id)));
  constant->position = e->position;
  return ExprPtr(std::move(constant));
}

}  // namespace steno::sql
