// Domains: a value of one has the type that the domain is based on, and constraints. These are
// checked where a value is coerced to the domain (ADR 43).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/catalog/catalog_view.h"
#include "sql/expr/expr.h"
#include "sql/parser/ast.h"
#include "sql/plan/physical.h"

namespace steno::sql {

// What checks of a domain are over: VALUE is its only column.
TableDescriptor ValueTable(Type base);

// CHECK (.. VALUE ..): *text gets what the catalog stores. 42703, 42804, 0A000.
SqlStatus BindDomainCheck(const ast::Expr& expr, Type base, const FormatSettings& settings,
                          CatalogView* view, StoredSql* text);

// Returns the value, which fails with 23514 or 23502 unless it and its parts satisfy their domains.
// `domain` is 0 if only parts have one.
SqlResult<ExprPtr> CheckedValue(ExprPtr value, DescriptorId domain, const FormatSettings& settings,
                                CatalogView* view);

// The last step of a coercion to `target`. Checks a value that lacks its domain, and the fields of
// any composite value. REQUIRES: the value has the base type.
SqlResult<ExprPtr> CoerceToDomain(BindContext& context, ExprPtr value, const DeclaredType& target);

// The same for a value that is written to a table. Only one that a table has, or that has just been
// checked, is trusted: no mistake about another's domain may reach the stored data.
SqlResult<ExprPtr> CoerceToColumn(BindContext& context, ExprPtr value,
                                  const ColumnDescriptor& column);

// The same for a written cast. A stored expression keeps it even if there is nothing to check, so
// that it depends on the domain, and obeys later constraints.
SqlResult<ExprPtr> CastToDomain(BindContext& context, const ExprPtr& value,
                                const TypeDescriptor& domain);

// Checks the domains of the fields in a composite value, or in an array of such values.
SqlResult<ExprPtr> CheckedFields(BindContext& context, ExprPtr value);

// Returns a condition that is true unless evaluating `checked` fails.
ExprPtr AsCondition(ExprPtr checked);

// For rows that no coercion has made: the checks of the chosen columns, over ordinals.
using ColumnFilter = std::function<bool(const ColumnDescriptor&)>;
SqlResult<std::vector<CheckConstraint>> DomainChecksOf(const TableDescriptor& table,
                                                       const ColumnFilter& is_chosen,
                                                       CatalogView* view);
// One of the domain's checks alone, over ordinals.
SqlResult<ExprPtr> DomainCheckOf(const TypeDescriptor& domain, const TypeDescriptor::Check& check,
                                 int ordinal, CatalogView* view);

// The column with its domain's default, where it has none of its own.
ColumnDescriptor WithDomainDefault(const ColumnDescriptor& column, const CatalogView* view);

}  // namespace steno::sql
