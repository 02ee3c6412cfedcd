// The members of a set operation: their columns correspond by position, and come to have one type.
#pragma once

#include <vector>

#include "sql/binder/bind_context.h"
#include "sql/parser/ast.h"

namespace steno::sql {

// Whether the types of a member's bare literals may be decided by the other members.
bool LeavesOpen(const ast::QueryBody& body);

// The types that the columns share; both plans are brought to them. 42601 where their numbers
// differ, 42804 where two types have none in common.
SqlResult<std::vector<Type>> MatchColumns(BindContext* context, const ast::SetOperation& operation,
                                          LogicalPtr* left, LogicalPtr* right);

}  // namespace steno::sql
