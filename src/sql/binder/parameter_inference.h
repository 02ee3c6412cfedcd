// The types of a statement's $n parameters, as its expressions decide them. Internal to the module.
#pragma once

#include <vector>

#include "sql/expr/expr.h"
#include "sql/types/errors.h"

namespace steno::sql {

struct ParameterInference {
  // Called once the statement is bound. 42P18 if nothing has decided a type, and 42P08 if it was
  // decided after a use that had left it open.
  SqlStatus CheckDecided() const;

  std::vector<Type> types;  // kInvalid: not decided yet
  // Uses of undecided parameters in places that take any type: see LeaveOpen.
  std::vector<ExprPtr> open;
  // See BindOptions for these.
  bool allowed = true;
  bool are_literals = false;
  bool open_are_text = false;
};

}  // namespace steno::sql
