// Domains: a value of one has the type that the domain is based on, and a rule to hold. Expressions
// know only the type; the rule is tested where a cast makes a value of the domain, and where rows
// are written. Internal to the module but for BindDomainCheck.
#pragma once

#include <string>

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

// The value, once it was found to be one of the domain; else it fails with 23514 or 23502.
SqlResult<ExprPtr> CheckedValue(ExprPtr value, const TypeDescriptor& domain,
                                const FormatSettings& settings, CatalogView* view);

// The same for a written cast. A stored expression keeps it even if there is nothing to check, so
// that it depends on the domain, and obeys later constraints.
SqlResult<ExprPtr> CastToDomain(BindContext& context, const ExprPtr& value,
                                const TypeDescriptor& domain);

// The same for the domains of the fields in a composite value, or in an array of such values.
SqlResult<ExprPtr> CheckedFields(BindContext& context, ExprPtr value);

// What rows of the table have to hold for the domains of their columns, over ordinals. The domains
// are known to `view`.
SqlStatus AddDomainChecks(const TableDescriptor& table, CatalogView* view,
                          std::vector<CheckConstraint>* checks);
// One of the domain's checks alone, over ordinals.
SqlResult<ExprPtr> DomainCheckOf(const TypeDescriptor& domain, const TypeDescriptor::Check& check,
                                 int ordinal, CatalogView* view);

// The column with its domain's default, where it has none of its own.
ColumnDescriptor WithDomainDefault(const ColumnDescriptor& column, const CatalogView* view);

}  // namespace steno::sql
