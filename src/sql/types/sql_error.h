// SqlError: what a statement answers when it fails: the fields of PostgreSQL's ErrorResponse.
//
// Errors are made by the constructors of errors.h, so that texts are uniform; a caller that knows
// more (where in the statement, which table) adds it on the way up:
//
//   SqlError error = errors::UndefinedColumn("x");  error.position = 8;
//   return errors::DivisionByZero();                 // converts to SqlResult<Anything>
#pragma once

#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "base/result.h"
#include "base/status_macros.h"

namespace steno::sql {

struct SqlError {
  // Keeps a bare string from counting as an error, which would make SqlResult<std::string>
  // ambiguous: initialise the fields by name.
  struct ByName {};
  [[no_unique_address]] ByName by_name = {};

  std::string sqlstate = {};  // five characters, see sqlstate.h
  std::string message = {};
  std::string detail = {};
  std::string hint = {};
  std::string schema = {};
  std::string table = {};
  std::string column = {};
  std::string datatype = {};
  std::string constraint = {};
  // In which functions it happened, and at which of their statements: a line each, the innermost
  // one first.
  std::string context = {};
  // A text that was not the client's own, such as a statement in a function, and where in it.
  std::string inner_query = {};
  int inner_position = 0;
  // Where in the statement's text, in characters from 1; 0: nowhere.
  int position = 0;
  // False if it is not about the running statement, so that a PL/pgSQL handler would misread it.
  bool may_be_caught = true;

  SqlError&& WithDetail(std::string text) && {
    detail = std::move(text);
    return std::move(*this);
  }
  SqlError&& WithHint(std::string text) && {
    hint = std::move(text);
    return std::move(*this);
  }
  SqlError&& At(int characters) && {
    position = characters;
    return std::move(*this);
  }
};

template <typename T>
using SqlResult = Result<T, SqlError>;
using SqlStatus = SqlResult<void>;

inline std::ostream& operator<<(std::ostream& os, const SqlError& e) {
  return os << e.sqlstate << ": " << e.message;
}

// Returns the error for the exception that is being handled: 53200 for a failed allocation, XX000
// for a bug. Call it in a catch block. The argument only selects it for Task<SqlResult<T>>.
SqlError ErrorOfException() noexcept;
template <typename T>
SqlError ErrorOfException(const SqlResult<T>*) noexcept {
  return ErrorOfException();
}

}  // namespace steno::sql
