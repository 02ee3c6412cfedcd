#include "sql/binder/expr/declared_types.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sql/catalog/objects/domain_arrays.h"
#include "sql/expr/collate.h"
#include "sql/types/text/collation_names.h"

namespace steno::sql {
namespace {

bool TakesAnyElement(TypeId parameter) {
  return parameter == TypeId::kAnyElement || parameter == TypeId::kAnyNonArray ||
         parameter == TypeId::kAnyCompatible;
}

bool TakesAnyArray(TypeId parameter) {
  return parameter == TypeId::kAnyArray || parameter == TypeId::kAnyCompatibleArray;
}

}  // namespace

DeclaredType DeclaredTypeOf(const Expr& e) {
  const uint32_t collation = CollationOfExpr(e).oid;
  return {e.type, e.domain, collation == kDefaultCollationOid ? 0 : collation};
}

ColumnId AddColumnFor(BindContext* context, const Expr& e, std::string name) {
  return context->columns.Add(ColumnOfType(std::move(name), DeclaredTypeOf(e)));
}

DescriptorId CommonDomain(std::span<const ExprPtr> exprs) {
  const auto differs = [&](const ExprPtr& e) { return e->domain != exprs[0]->domain; };
  return exprs.empty() || std::ranges::any_of(exprs, differs) ? 0 : exprs[0]->domain;
}

DeclaredType MergeDeclared(Type base, const DeclaredType& one, const DeclaredType& other) {
  DeclaredType merged{base, one.domain == other.domain ? one.domain : 0};
  for (const DeclaredType& side : {other, one}) {
    if (side.collation != 0 && CollationOf(side.base.id) == CollationOf(base.id))
      merged.collation = side.collation;
  }
  return merged;
}

DescriptorId ElementDomain(const BindContext& context, DescriptorId array) {
  while (array != 0 && !IsDomainArray(array)) {
    const TypePtr type = context.view == nullptr ? nullptr : context.view->KnownType(array);
    array = type == nullptr ? 0 : type->base_domain;
  }
  return StoredDomainOf(array);
}

DescriptorId ArrayDomain(const DeclaredType& element) {
  const bool exists = element.domain != 0 && ArrayOf(element.base.id) != TypeId::kInvalid;
  return exists ? element.domain + 1 : 0;
}

DescriptorId PolymorphicDomain(const BindContext& context, std::span<const TypeId> parameters,
                               TypeId result, const ExprList& args) {
  if (!TakesAnyElement(result) && !TakesAnyArray(result)) return 0;
  std::optional<DeclaredType> element;
  for (size_t i = 0; i < std::min(parameters.size(), args.size()); ++i) {
    if (!IsPolymorphic(parameters[i])) continue;
    DeclaredType one{args[i]->type, args[i]->domain};
    if (TakesAnyArray(parameters[i])) {
      one = {Type{ElementOf(one.base.id)}, ElementDomain(context, one.domain)};
    } else if (!TakesAnyElement(parameters[i])) {
      return 0;
    }
    if (one.domain == 0 || (element.has_value() && element->domain != one.domain)) return 0;
    element = one;
  }
  if (!element.has_value()) return 0;
  return TakesAnyArray(result) ? ArrayDomain(*element) : element->domain;
}

DescriptorId DomainOfBuiltInCall(const BindContext& context, std::string_view name,
                                 std::span<const TypeId> parameters, TypeId result,
                                 const ExprList& args) {
  static constexpr std::string_view kPassValuesOn[] = {
      "||",           "any_value",     "array_agg",    "array_append",  "array_cat",
      "array_fill",   "array_prepend", "array_remove", "array_replace", "array_reverse",
      "array_sample", "array_shuffle", "array_sort",   "first_value",   "lag",
      "last_value",   "lead",          "mode",         "nth_value",     "percentile_disc",
      "trim_array",   "unnest"};
  const DescriptorId domain = PolymorphicDomain(context, parameters, result, args);
  return domain != 0 && std::ranges::count(kPassValuesOn, name) > 0 ? domain : 0;
}

DeclaredType DeclaredTypeOfCall(const BindContext& context, std::string_view name,
                                const AggregateCall& call, const WindowFunctionDef* window) {
  Expr value;
  value.kind = ExprKind::kCoalesce;
  value.type = call.type;
  value.args = call.args;
  value.domain = window != nullptr
                     ? DomainOfBuiltInCall(context, name, window->params, window->result, call.args)
                     : DomainOfBuiltInCall(context, name, call.aggregate->params,
                                           call.aggregate->result, call.args);
  return DeclaredTypeOf(value);
}

}  // namespace steno::sql
