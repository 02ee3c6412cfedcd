// Which domain and collation a value takes from those that it is made of (ADR 43). An expression
// without a domain is checked when it is coerced to one, so these functions give a domain only to
// values that have passed its checks. Internal to the module.
#pragma once

#include <span>
#include <string_view>

#include "sql/binder/bind_context.h"
#include "sql/expr/aggregates/window_function.h"

namespace steno::sql {

// A column or an argument of this type would hold the expression's value.
DeclaredType DeclaredTypeOf(const Expr& e);
// Adds a column for the values of `e`.
ColumnId AddColumnFor(BindContext* context, const Expr& e, std::string name);

// The domain that all of them have, or 0.
DescriptorId CommonDomain(std::span<const ExprPtr> exprs);
// The type of a column that has the values of two others, whose common type is `base`.
DeclaredType MergeDeclared(Type base, const DeclaredType& one, const DeclaredType& other);
// The domain of the elements of an array whose own is `array`, or 0.
DescriptorId ElementDomain(const BindContext& context, DescriptorId array);
// The domain of an array of such elements, or 0.
DescriptorId ArrayDomain(const DeclaredType& element);

// The domain of a polymorphic result: that on which all polymorphic arguments agree, or 0.
DescriptorId PolymorphicDomain(const BindContext& context, std::span<const TypeId> parameters,
                               TypeId result, const ExprList& args);
// The same for a built-in function. Returns 0 unless it only passes its arguments' values on.
DescriptorId DomainOfBuiltInCall(const BindContext& context, std::string_view name,
                                 std::span<const TypeId> parameters, TypeId result,
                                 const ExprList& args);

// The result of a built-in aggregate, or of the window function `window` with these arguments.
DeclaredType DeclaredTypeOfCall(const BindContext& context, std::string_view name,
                                const AggregateCall& call,
                                const WindowFunctionDef* window = nullptr);

}  // namespace steno::sql
