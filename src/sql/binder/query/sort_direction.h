// The direction of an ORDER BY item.
#pragma once

#include "sql/parser/ast_expr.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation.h"
#include "sql/types/text/current_rules.h"
#include "sql/types/type.h"

namespace steno::sql {

// USING takes the operators that order a key of type `key` as ASC or DESC does. 42809, 0A000.
inline SqlResult<bool> IsDescending(const ast::SortItem& item, TypeId key) {
  if (item.direction != ast::SortItem::Direction::kUsing) {
    return item.direction == ast::SortItem::Direction::kDesc;
  }
  const std::string& name = item.using_op.name;
  if (name == "<" || name == ">") return name == ">";
  if (name != "~<~" && name != "~>~") {
    return errors::Make(sqlstate::kWrongObjectType,
                        "operator " + name + " is not a valid ordering operator")
        .At(item.expr->position);
  }
  const bool has_default = IsCollatable(key) && !IsCollated(key);
  if (IsStringType(key) &&
      ComparesBytes(has_default ? CurrentTextRules().order : CollationOf(key))) {
    return name == "~>~";
  }
  return errors::FeatureNotSupported("ORDER BY .. USING " + name +
                                     " is supported only for text that sorts by its bytes")
      .At(item.expr->position);
}

}  // namespace steno::sql
