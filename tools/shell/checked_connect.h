// Connects through libpq, and applies ca.crl as the nodes do. libpq's own `sslcrl` cannot do that:
// it refuses every certificate whose authority has no list, as during a rotation.
#pragma once

#include <libpq-fe.h>

#include <string>

namespace steno::shell {

// As PQconnectdbParams with `expand_dbname`. `authorities` is the path in `sslrootcert`. A server
// with a revoked certificate gets no credentials: the result is not connected, and *refusal is set.
PGconn* ConnectChecked(const char* const* keywords, const char* const* values,
                       const std::string& authorities, std::string* refusal);
// The same for PQreset.
void ResetChecked(PGconn* conn, const std::string& authorities);

}  // namespace steno::shell
