#include "sql/binder/expr/range_constructor.h"

#include <algorithm>

#include "sql/binder/coerce.h"
#include "sql/binder/stored/lookups.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/range_constructors.h"
#include "sql/expr/stored_relations.h"
#include "sql/types/coercion.h"
#include "sql/types/range/multirange.h"
#include "sql/types/range/own_ranges.h"

namespace steno::sql {
namespace {

// Returns 0 if there is no type of that name.
SqlResult<DescriptorId> TypeCalled(const RoutineCallText& call, CatalogView* view) {
  const ast::Names& name = call.name;
  const std::string schema = name.size() == 2 ? name[0] : "";
  if (schema == kByIdSchema) return RoutineNamedById(name[1]).all;
  const bool is_built_in =
      schema.empty() ? !FindFunctions(name.back()).empty() : IsBuiltInSchema(schema);
  if (view == nullptr || is_built_in) return DescriptorId{0};
  SqlResult<TypePtr> type = view->FindType(schema, name.back());
  if (type.has_value()) return *type == nullptr ? DescriptorId{0} : (*type)->id;
  // The caller reports a missing schema, with its position.
  if (type.error().sqlstate == sqlstate::kInvalidSchemaName) return DescriptorId{0};
  return std::move(type).error();
}

std::vector<TypeId> ConstructorParameters(TypeId type, size_t count, bool variadic) {
  if (IsMultirange(type)) {
    return variadic ? std::vector{ArrayOf(RangeIn(type))} : std::vector(count, RangeIn(type));
  }
  std::vector<TypeId> parameters(2, BoundTypeOf(type));
  if (count > 2) parameters.push_back(TypeId::kText);
  return parameters;
}

}  // namespace

SqlResult<ExprPtr> BindRangeConstructor(BindContext& context, const RoutineCallText& call,
                                        ExprList args) {
  if (call.procedure || !std::ranges::all_of(call.argument_names, &std::string::empty))
    return ExprPtr();
  ASSIGN_OR_RETURN(const DescriptorId id, TypeCalled(call, context.view));
  const Type type{TypeId{id}};
  if (!IsOwnRangeId(id) || (!IsRange(type.id) && !IsMultirange(type.id))) return ExprPtr();
  const std::vector<TypeId> parameters = ConstructorParameters(type.id, args.size(), call.variadic);
  const auto fits = [](const ExprPtr& arg, TypeId parameter) {
    return CanCoerce(arg->type.id, parameter, CastContext::kImplicit);
  };
  const TypeId only = args.size() == 1 && !call.variadic ? args[0]->type.id : TypeId::kInvalid;
  const bool is_cast = only == TypeId::kUnknown || only == type.id || IsStringType(only);
  if (!is_cast && !std::ranges::equal(args, parameters, fits)) return ExprPtr();
  if (call.written != nullptr)
    NoteResolved(context, call.written->resolved, {Reference::Kind::kType, id});
  if (is_cast) return ExplicitCast(context, args[0], type, call.position);
  for (size_t i = 0; i < args.size(); ++i) {
    ASSIGN_OR_RETURN(args[i], CoerceArgument(context, args[i], parameters[i]));
  }
  return MakeFunction(IsRange(type.id) ? OwnRangeConstructor() : OwnMultirangeConstructor(), type,
                      std::move(args), call.position);
}

}  // namespace steno::sql
