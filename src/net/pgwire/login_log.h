// Writes the logins and the permission errors of the SQL port to the log and the audit file.
#pragma once

#include <string_view>

#include "net/pgwire/connection.h"

namespace steno::pgwire {

// If the node is `insecure`, only the audit file gets successful logins.
void LogLogin(const Login& login, bool insecure);
void LogDenial(const Login& login, std::string_view error);

}  // namespace steno::pgwire
