// `tableoid` in a check, policy or generated column: a constant for each table, which is stored by
// its name. Pure.
#pragma once

#include <memory>
#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/stored_query.h"
#include "sql/expr/expr.h"

namespace steno::sql {

inline constexpr std::string_view kCheckConstruct = "check constraints";
inline constexpr std::string_view kGenerationConstruct = "column generation expressions";
inline constexpr std::string_view kStoredConstruct = "stored expressions";

// A policy can run as a query over a subquery with its row (row_query.h). This column of the
// subquery has the row's `tableoid`. Users cannot write its name, and the whole row omits it.
inline constexpr std::string_view kRowOidColumn = kByIdSchema;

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
