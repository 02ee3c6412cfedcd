// What follows from a table's valid constraints, so that DDL need not read its rows. Pure.
//
// `facts` are conditions over full rows that are false for no row; as checks, they may be NULL.
// A result of false only means that there is no proof.
#pragma once

#include "sql/catalog/descriptor.h"
#include "sql/expr/expr.h"
#include "sql/plan/physical.h"

namespace steno::sql {

bool ProvesNotNull(const ExprList& facts, const Expr& value);
// Whether all rows belong to the partition of `bound`.
bool ProvesInBound(const ExprList& facts, const PartitionCheck& bound);
// Whether no row belongs to `sibling`, another partition of the same parent.
bool ProvesNotInSibling(const ExprList& facts, const PartitionCheck& bound, DescriptorId sibling);

}  // namespace steno::sql
