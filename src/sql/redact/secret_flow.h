// Finds the values of a statement that can reach a place that takes a secret. Internal to the
// module.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "sql/parser/ast.h"
#include "sql/redact/redact.h"

namespace steno::sql {

struct SecretFlow {
  bool has_secret = false;
  // The positions of constants. If there is a secret, a string that is in neither set is hidden.
  std::set<int> hidden;
  std::set<int> shown;
  SecretInputs inputs;
  std::set<std::string> values;  // of the hidden constants
  // Clauses whose values are not expressions.
  std::string_view keyword;  // the string after it is a secret, and no other
  bool hides_setting = false;
  std::string body;  // of a function or DO block that handles secrets
};

SecretFlow FindSecretFlow(const ast::Statement& statement, const RedactOptions& options);

}  // namespace steno::sql
