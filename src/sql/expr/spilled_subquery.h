// SpilledSubquery: the values of an IN, ANY or ALL subquery that are too many for an array.
#pragma once

#include <span>

#include "sql/expr/expr.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class SpilledSubquery {
 public:
  virtual ~SpilledSubquery() = default;
  // Returns the value of `test`, a kArrayOp or a call of a RowInFunction. Its last argument is the
  // subquery, possibly with casts, and `operands` are the values of the others.
  virtual SqlResult<Datum> Test(const Expr& test, std::span<const Datum> operands) = 0;
};

}  // namespace steno::sql
