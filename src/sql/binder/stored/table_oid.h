// `tableoid` in a check: a constant for each table, which is stored by its name. Pure.
#pragma once

#include <memory>
#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/expr/expr.h"

namespace steno::sql {

inline constexpr std::string_view kCheckConstruct = "check constraints";

inline ExprPtr MakeTableOid(DescriptorId table, int position) {
  auto oid = std::make_shared<Expr>(*MakeConstant(Type{TypeId::kOid}, Datum::Int(table)));
  oid->name = "tableoid";
  oid->position = position;
  return oid;
}

inline bool IsTableOid(const Expr& e) {
  return IsConstant(e) && e.type.id == TypeId::kOid && e.name == "tableoid";
}

}  // namespace steno::sql
