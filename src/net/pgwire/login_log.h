// Writes the logins and the permission errors of the SQL port to the log and the audit file.
#pragma once

#include <string_view>

#include "net/pgwire/connection.h"

namespace steno::pgwire {

// If the node is `insecure`, only the audit file gets successful logins and refused sessions.
void LogLogin(const Login& login, bool insecure);
void LogRefusedSession(const Login& login, std::string_view sqlstate, bool insecure);
void LogDenial(const Login& login, std::string_view error);

}  // namespace steno::pgwire
