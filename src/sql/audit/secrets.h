// What the audit log omits of a statement: passwords, connection strings, and the arguments of the
// functions that take keys. The kind of the statement and the place of a value decide, so that a
// comment or a name hides nothing. Pure.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "sql/parser/ast.h"

namespace steno::sql {

// Returns the text without its secrets. If it has any, comments are removed too.
std::string WithoutSecrets(std::string_view sql, ast::StatementKind kind);

// Whether the text has code that passes a key or sets a password, also by dynamic SQL.
bool HandlesSecrets(std::string_view sql);

// Whether the statement only computes or passes on values, as the expressions of PL/pgSQL do.
bool OnlyPassesValues(std::string_view sql, ast::StatementKind kind);

// The parameters among the arguments of functions that take keys.
struct SecretParameters {
  std::set<size_t> numbers;  // from 1
  bool has_names = false;    // within a function, a name may stand for any parameter
};
SecretParameters FindSecretParameters(std::string_view sql);

}  // namespace steno::sql
