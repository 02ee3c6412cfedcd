// HelperCalls: runs the calls that the binder makes up (expr/routine_calls.h): conditions of
// policies whose subqueries refer to the row, and user-defined aggregates. Thread-compatible.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sql/session/plans/prepared_statement.h"

namespace steno::sql {

class RoutineCall;

class HelperCalls {
 public:
  // Called before each of the client's statements.
  void BeginStatement();
  Task<SqlResult<Datum>> Run(RoutineCall* host, const Expr* call, std::vector<Datum> args);

 private:
  static constexpr size_t kKeptMax = 64;

  // Parses the text, unless it has before.
  SqlResult<PreparedPtr> Prepare(std::string_view text, std::vector<TypeId> parameters);
  Task<SqlResult<Datum>> Fold(RoutineCall* host, const Expr* call, std::vector<Datum> args);

  std::map<std::pair<std::string, std::vector<TypeId>>, PreparedPtr> statements_;
  std::vector<PreparedPtr> unguarded_;  // their plans may have inlined a function
};

}  // namespace steno::sql
