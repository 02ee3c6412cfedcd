// Literals of regclass and its kin, such as 'mood'::regtype. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/expr/expr.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

// Whether `e` is a literal whose name has not been looked up. It is the cast of a text constant
// with Expr::flag; without the flag it was written as 'mood'::text::regtype.
inline bool IsObjectLiteral(const Expr& e) {
  return e.kind == ExprKind::kCast && IsReg(e.type.id) && IsConstant(*e.args[0]) && e.args[0]->flag;
}

// In a stored definition, a literal has the digits of an OID: '16390'::regtype.
struct ObjectLiteral {
  TypeId type = TypeId::kInvalid;
  uint32_t oid = 0;
  size_t begin = 0;  // of the digits
  size_t end = 0;
};
// Returns the literal whose digits start at `begin`, if there is one.
std::optional<ObjectLiteral> ObjectLiteralAt(std::string_view stored, size_t begin);
// The OIDs in the literals of one type, ascending, each once.
std::vector<uint32_t> ObjectsIn(std::string_view stored, TypeId type);
// Replaces the digits with names. An OID that has no name stays.
std::string WithObjectNames(std::string_view stored, const RegNames& names);

}  // namespace steno::sql
