// The names of the places that take secrets, and a search for them in code that has no syntax tree
// yet: function bodies, and the pieces of dynamic SQL. Internal to the module.
#pragma once

#include <string_view>

namespace steno::sql {

// Whether a function, argument, column or variable of that name takes secrets.
bool TakesSecrets(std::string_view name);
// Whether all columns of the table may be secrets: of `user_passwords`, not of `password_resets`.
bool HoldsOnlySecrets(std::string_view table);
// Whether a string looks like the key of a secret in JSON.
bool IsSecretKey(std::string_view text);
// Whether an argument of the function is the command of a job.
bool TakesCommand(std::string_view function);
// An application's own setting may hold a key.
bool IsSecretSetting(std::string_view name);

// Returns the end of the first word that can introduce a secret, or npos. It ignores the syntax.
size_t FindSecretWord(std::string_view text);
// Returns false if the text certainly has no secret. It is much faster than parsing.
bool MayNeedRedaction(std::string_view sql);
// As HandlesSecrets, for text that may begin or end within quotes.
bool FragmentHandlesSecrets(std::string_view text);

}  // namespace steno::sql
