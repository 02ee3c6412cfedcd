// Columns that follow from the others of their row: GENERATED ALWAYS AS (..) STORED, and the hidden
// ones behind indexes on expressions and partial indexes (ColumnDescriptor::computed). Pure.
#pragma once

#include <set>
#include <string>

#include "sql/catalog/descriptor.h"
#include "sql/expr/expr.h"
#include "sql/parser/ast.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class CatalogView;

// What is computed, as errors name it.
enum class Computation { kColumn, kIndexExpression, kIndexPredicate };

// Binds the expression over full rows of the table (slots are ordinals), as a value of *column,
// which takes the type of the expression where it has none. column->default_expr gets what the
// catalog stores. 42P17 for what is not immutable or rests on a generated column. `view` finds the
// types and functions that it names; null, here and below: those of the system alone.
SqlResult<ExprPtr> BindComputation(const ast::Expr& expr, Computation what,
                                   const TableDescriptor& table, const FormatSettings& settings,
                                   ColumnDescriptor* column, CatalogView* view = nullptr);
// The expression of a stored column. REQUIRES: it is computed. For the functions of an index,
// EXECUTE of either the user or `sponsor` is enough.
SqlResult<ExprPtr> ComputationOf(const ColumnDescriptor& column, const TableDescriptor& table,
                                 CatalogView* view, DescriptorId sponsor = kRootRoleId);
// The same for a column of an index, with no function inlined. EXECUTE is checked for `sponsor`.
SqlResult<ExprPtr> ComputationWithCallsOf(const ColumnDescriptor& column,
                                          const TableDescriptor& table, CatalogView* view,
                                          DescriptorId sponsor);
// The same in a form that does not depend on how it was written: an IN list becomes = ANY.
SqlResult<ExprPtr> ComparableComputationOf(const ColumnDescriptor& column,
                                           const TableDescriptor& table, CatalogView* view);
// The ids of the columns that it is computed from.
SqlResult<std::set<uint32_t>> ColumnsComputedFrom(const ColumnDescriptor& column,
                                                  const TableDescriptor& table, CatalogView* view);

}  // namespace steno::sql
