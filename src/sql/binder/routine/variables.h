// Names that stand for variables: of a function, for the statements in it.
//
// Who binds such a statement asks VariableNames where a name may mean one. What it gets is an
// expression: a parameter of the statement, or a row of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/expr/expr.h"
#include "sql/parser/ast.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

class VariableNames {
 public:
  virtual ~VariableNames() = default;
  // The statement is bound anew: no parameter is in use any more.
  virtual void Begin() {}
  // What `a`, `r.a` or `label.r.a` stands for; null: no variable.
  virtual SqlResult<ExprPtr> Find(const ast::Names& names) = 0;
  // $n; null: there is none.
  virtual SqlResult<ExprPtr> FindParameter(int /*number*/) { return ExprPtr(); }

  // For a definition: the parameter that Find has found, and whether the last name is its field.
  struct Place {
    int number = 0;
    bool has_field = false;
  };
  virtual Place PlaceOf(const ast::Names& /*names*/) const { return {}; }
  // Rows that are found by a name, like a table.
  struct Rows {
    ExprPtr number;  // the argument of TransitionRowsFunction
    std::vector<std::string> names;
    std::vector<DeclaredType> types;
  };
  virtual std::optional<Rows> FindRows(const std::string& /*name*/) { return std::nullopt; }

  // Which one is meant where a column has the name, too.
  enum class Conflict { kError, kColumn, kVariable };
  virtual Conflict conflict() const { return Conflict::kError; }
};

}  // namespace steno::sql
