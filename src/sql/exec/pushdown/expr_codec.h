// Expressions as bytes, for another node to evaluate without the session.
//
// Only what gives the same value everywhere can be encoded: immutable functions and casts over the
// common built-in types. Functions are named by their signature, so a node of another release
// either finds the same one or refuses the expression. Pure.
#pragma once

#include <span>

#include "base/bytes.h"
#include "sql/expr/eval.h"
#include "sql/expr/expr.h"

namespace steno::sql {

bool IsPortable(TypeId type);

// Returns `e` with parameters and other row-independent parts replaced by their values, or null if
// another node cannot evaluate it.
ExprPtr MakePortable(const ExprPtr& e, EvalContext* context);

// REQUIRES: `e` comes from MakePortable.
void EncodeExpr(const Expr& e, ByteWriter* out);
// Returns null if the bytes are no expression over these columns that this node knows.
ExprPtr DecodeExpr(ByteReader* in, std::span<const Type> columns);

void EncodeType(Type type, ByteWriter* out);
bool DecodeType(ByteReader* in, Type* type);

}  // namespace steno::sql
