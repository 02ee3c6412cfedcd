// Plans for COPY of a table.
#pragma once

#include "sql/optimizer/planner.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// Binds the WHERE of COPY FROM over rows of the table.
SqlResult<ExprPtr> BindCopyCondition(const ast::Expr& condition, const TableDescriptor& table,
                                     const FormatSettings& settings, CatalogView* view);
// COPY table TO: a scan of the named columns, or of all. Sets *relation to the table's id.
SqlResult<PlanPtr> PlanCopyOfTable(const ast::CopyStatement& copy, const PlanOptions& options,
                                   CatalogView* view, DescriptorId* relation);
// As PlannedStatement::needs_snapshot.
bool NeedsSnapshot(const PlannedCopy& plan);

// Sets plan->field_defaults.
SqlStatus PlanFieldDefaults(PlannedCopy* plan, CatalogView* view);

// Returns `condition`, which may be null, after the checks of the table's domains, if the table may
// have triggers. These take the fields of a row for checked.
SqlResult<ExprPtr> WithChecksBeforeTriggers(ExprPtr condition, const TableDescriptor& table,
                                            CatalogView* view);

}  // namespace steno::sql
