// Whether roles may do what a statement does: privileges on relations and their columns, and
// policies on rows. What a statement does is noted while it is bound (RelationUse), for all roles
// but root, who may do everything. Internal to the module and the planner.
#pragma once

#include <string_view>
#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/parser/ast.h"

namespace steno::sql {

struct LogicalStatement;

// 42501 for the first relation that its user may not use so.
SqlStatus CheckAccess(const BindContext& context);

// 55000 if the statement will run the view's query, and restrict_nonsystem_relation_kind forbids
// that. System views are virtual tables, so every ViewDescriptor is a user's.
SqlStatus CheckMayExpand(const ViewDescriptor& view, const BindContext& context);
// The same for one that was found without names: COPY.
SqlStatus CheckUse(CatalogView* view, const RelationUse& use);

// Makes the scan give only the rows that `user` may see by the table's policies, or may change:
// `command` as in Policy.
SqlStatus SecureRows(BindContext* context, DescriptorId user, char command, LogicalScan* scan);
inline SqlStatus SecureRows(BindContext* context, char command, LogicalScan* scan) {
  return SecureRows(context, context->user, command, scan);
}
// Adds what the policies let `user` do to the rows that `rows` stands for, as in
// CheckConstraint::policy. `reads`: the rows are read, too.
SqlStatus AddPolicyChecks(BindContext* context, DescriptorId user, char rows, bool reads,
                          const TableDescriptor& table, std::vector<CheckConstraint>* checks);

// 0A000 for `what` where policies hold for the user.
SqlStatus RefusePolicies(const BindContext& context, DescriptorId user,
                         const TableDescriptor& table, std::string_view what);

// --- bind_policy.cc ---
// The condition of a policy as the catalog keeps it: over the table's columns.
SqlResult<StoredSql> BindPolicy(const ast::Expr& expr, const TableDescriptor& table,
                                const FormatSettings& settings, CatalogView* view);
// Binds a condition with subqueries for `log`, which may be null. The result holds what it was
// bound to, and cannot run.
SqlResult<LogicalStatement> BindPolicyForTree(const ast::Expr& expr, const TableDescriptor& table,
                                              const std::string& alias,
                                              const FormatSettings& settings, CatalogView* view,
                                              ResolutionLog* log);
// A stored condition, over ordinals of the table; its subqueries read what `user` may.
SqlResult<ExprPtr> ConditionOf(BindContext* context, DescriptorId user, const StoredSql& stored,
                               const TableDescriptor& table);
// The same for a table of the past and one of today's policies: its subqueries and functions read
// the present.
SqlResult<ExprPtr> PresentConditionOf(BindContext* context, DescriptorId user,
                                      const StoredSql& stored, const TableDescriptor& table);

// Keeps conditions that could reveal a row from being pushed down into `rows`.
LogicalPtr WithBarrier(LogicalPtr rows);

}  // namespace steno::sql
