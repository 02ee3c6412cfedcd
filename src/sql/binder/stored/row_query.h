// Stored expressions with subqueries that are evaluated over one row: policies, and the conditions
// and columns of views that are written through. Internal to the module.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sql/binder/expr_binder.h"
#include "sql/expr/routine_calls.h"

namespace steno::sql {

// While it lives, expressions are bound with the privileges of `user` and as if they stood alone.
class BindingStored {
 public:
  BindingStored(BindContext* context, DescriptorId user, DescriptorId relation);
  ~BindingStored();
  BindingStored(const BindingStored&) = delete;

 private:
  BindContext& context_;
  const Unnoted unnoted_;
  const DescriptorId user_;
  std::vector<RelationUse> uses_;
  std::vector<SubqueryPlace> places_;
  VariableNames* const variables_;
};

// Returns the columns of the row that `bound` and its correlated subqueries use.
std::set<ColumnId> ColumnsUsedBy(const Expr& bound, const Pending& pending);

// The row that such a query reads.
struct RowOfQuery {
  std::string alias;
  std::vector<ExprBinder::NamedField> fields;
  // If not empty, the names that a stored tree has for them, as NameColumns finds these.
  std::vector<Reference> names = {};
};

// Returns a call that runs `SELECT value` over the row, with the privileges of the session's role.
SqlResult<ExprPtr> QueryForEachRow(const ast::Expr& value, Type type, const RowOfQuery& row,
                                   uint32_t call = kPolicyCall);

}  // namespace steno::sql
