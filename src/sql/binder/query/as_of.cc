#include "sql/binder/query/as_of.h"

#include <utility>

#include "absl/cleanup/cleanup.h"
#include "sql/binder/check_access.h"
#include "sql/catalog/objects/field_layout.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// A value carries only its type's id, which the rest of the statement may know by another
// definition.
SqlStatus CheckUnchanged(TypeId type, const CatalogView& past, const CatalogView& outer) {
  if (!IsOwnType(type)) return {};
  const TypePtr then = past.KnownType(static_cast<DescriptorId>(EnumOf(type)));
  if (then == nullptr || !then->composite) return {};
  const TypePtr other = outer.KnownType(then->id);
  if (other != nullptr && !HasSameFields(*then, *other)) {
    return errors::FeatureNotSupported("type \"" + then->name + "\" had other fields at that time")
        .WithHint("Select its fields instead, as in SELECT (value).*.");
  }
  for (const TypeField& field : then->fields) {
    RETURN_IF_ERROR(CheckUnchanged(field.type.id, past, outer));
  }
  return {};
}

}  // namespace

SqlStatus LoadPresentType(TypeId type, CatalogView* view) {
  if (view->past_views().empty() || !IsOwnType(type)) return {};
  if (!IsComposite(type) && !IsComposite(ElementOf(type))) return {};
  RETURN_IF_ERROR(view->FindType(static_cast<DescriptorId>(EnumOf(type))));
  return {};
}

SqlResult<BoundQuery> BindAsOf(const ast::QueryBody& body, BindContext* context,
                               absl::FunctionRef<SqlResult<BoundQuery>()> bind) {
  if (body.kind != ast::QueryBodyKind::kSelect) return bind();
  const ast::Expr* const time = ast::As<ast::Select>(body).as_of.get();
  if (time == nullptr) return bind();
  if (context->view == nullptr || context->mode.prints() || context->resolutions != nullptr) {
    return errors::FeatureNotSupported("AS OF SYSTEM TIME is not supported in stored queries")
        .At(time->position);
  }
  SqlResult<CatalogView*> past = context->view->At(*time);
  if (!past.has_value()) return Positioned(std::move(past).error(), time->position);
  context->traits.cacheable = false;

  // Only the past view knows these relations, so their privileges are checked here.
  BindContext outer(*past);
  const auto swap = [&] {
    std::swap(context->view, outer.view);
    std::swap(context->access, outer.access);
    std::swap(context->traits.read_only, outer.traits.read_only);
  };
  swap();
  const absl::Cleanup restore = swap;
  ASSIGN_OR_RETURN(BoundQuery bound, bind());
  if (!context->traits.read_only) {
    return errors::Make(sqlstate::kReadOnlySqlTransaction,
                        "a query with AS OF SYSTEM TIME cannot lock or change rows");
  }
  RETURN_IF_ERROR(CheckAccess(*context));
  for (const ColumnId column : bound.plan->columns) {
    const TypeId type = context->columns.Get(column).type.id;
    // A function's variables have today's types.
    if (context->variables != nullptr) RETURN_IF_ERROR(LoadPresentType(type, outer.view));
    RETURN_IF_ERROR(CheckUnchanged(type, **past, *outer.view));
  }
  return bound;
}

}  // namespace steno::sql
