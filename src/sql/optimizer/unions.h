// Finds UNION ALL in logical plans. Pure.
#pragma once

#include "sql/plan/logical.h"

namespace steno::sql {

inline bool IsUnionAll(const LogicalNode& node) {
  return node.kind == LogicalKind::kSetOp && As<LogicalSetOp>(node).op == SetOpNode::Op::kUnion &&
         As<LogicalSetOp>(node).all;
}

// Whether the node's rows come from one, possibly through nodes with a single input.
inline bool ReadsUnionAll(const LogicalNode& node) {
  return node.inputs.size() == 1 ? ReadsUnionAll(*node.inputs[0]) : IsUnionAll(node);
}

}  // namespace steno::sql
