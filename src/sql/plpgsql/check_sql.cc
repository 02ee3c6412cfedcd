#include "base/status_macros.h"
#include "sql/parser/parser.h"
#include "sql/plpgsql/parser.h"

namespace steno::sql::plpgsql {
namespace {

constexpr std::string_view kSelect = "SELECT ";

SqlStatus Check(const Sql& sql) {
  if (sql.text.empty()) return {};
  const bool expression = sql.is_expression;
  const auto parsed = sql::Parse((expression ? std::string(kSelect) : std::string()) + sql.text);
  if (parsed.has_value()) return {};
  SqlError error = parsed.error();
  if (error.position > 0) error.position += sql.position - 1;
  if (expression && error.position > 0) error.position -= static_cast<int>(kSelect.size());
  return error;
}

SqlStatus Check(const std::vector<Sql>& list) {
  for (const Sql& sql : list) RETURN_IF_ERROR(Check(sql));
  return {};
}

SqlStatus Check(const std::vector<Statement>& statements);

SqlStatus Check(const Statement& statement) {
  RETURN_IF_ERROR(Check(statement.sql));
  RETURN_IF_ERROR(Check(statement.arguments));
  for (const Target& target : statement.targets) {
    for (const Part& part : target.parts) RETURN_IF_ERROR(Check(part.subscripts));
  }
  for (const Option& option : statement.options) RETURN_IF_ERROR(Check(option.value));
  RETURN_IF_ERROR(Check(statement.body));
  for (const Branch& branch : statement.branches) {
    RETURN_IF_ERROR(Check(branch.condition));
    RETURN_IF_ERROR(Check(branch.body));
  }
  return {};
}

SqlStatus Check(const std::vector<Statement>& statements) {
  for (const Statement& statement : statements) RETURN_IF_ERROR(Check(statement));
  return {};
}

}  // namespace

SqlStatus CheckSql(const Function& function) {
  for (const Variable& variable : function.variables) {
    RETURN_IF_ERROR(Check(variable.value));
    RETURN_IF_ERROR(Check(variable.query));
  }
  return Check(function.body);
}

}  // namespace steno::sql::plpgsql
