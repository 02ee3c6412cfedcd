// Removes passwords, keys and connection strings from the statements that logs and views show.
//
// A value is hidden if it can reach a place that takes a secret. Outside the audit log, so are all
// strings of a text that mentions one. Text that cannot be parsed is cut before its first value.
// docs/security.md lists the rules for users. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace steno::sql {

inline constexpr char kRedacted[] = "<REDACTED>";

// What a statement takes from outside its text, and uses as a secret.
struct SecretInputs {
  std::set<int> parameters;  // from 1
  // Within a function, these may be variables or their fields.
  std::set<std::string> names;
};

struct RedactOptions {
  // For the audit log, from which a role must not hide its values by merely mentioning a secret.
  bool keeps_other_values = false;
  // Its plan or context mentions a secret, even if its text does not.
  bool is_suspect = false;
  // It runs within code that handles secrets, so its results may become one.
  bool hides_results = false;
  // Within such code: whether a statement around it has used the value as a secret.
  std::function<bool(const std::string&)> is_known_secret = nullptr;
  // The inputs of the statement that an EXECUTE names. Null: any argument may be a secret.
  const SecretInputs* executed = nullptr;
  // Longer text is not parsed, and is cut before its first value.
  size_t bytes_max = SIZE_MAX;
};

struct Redaction {
  std::string text;  // without comments if it has a secret
  bool has_secret = false;
  SecretInputs inputs = {};
  std::set<std::string> values = {};  // the constants that reach a secret's place
};

// `sql` may have several statements, and need not be valid.
Redaction Redact(std::string_view sql, const RedactOptions& options = {});

// Whether the text has a word such as `password` anywhere. It ignores the syntax.
bool MentionsSecret(std::string_view text);
// For a result of WithoutConstants, whose comments and misplaced names can still be secrets. It
// neither parses nor allocates much, so it can run after a fault.
std::string_view BeforeSecretRemarks(std::string_view text);
// Removes all strings from the lines of a plan if it mentions a secret, or if its statement
// `has_secret`.
std::vector<std::string> RedactPlan(std::vector<std::string> lines, bool has_secret);

// Whether a function's body sets a password or passes a key, also by dynamic SQL.
bool HandlesSecrets(std::string_view body);
// Whether a value is a statement with a secret, such as the command of a job, or labels one, as
// JSON and connection strings do.
bool IsSecretText(std::string_view value);

}  // namespace steno::sql
