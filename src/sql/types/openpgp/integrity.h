// Verifies the integrity of a message that is encrypted with a password (RFC 4880, 5.13).
//
// RNP does that only if it happens to read to the end of the content, and otherwise fails although
// it has decrypted everything. Internal to this directory.
#pragma once

#include <string_view>

namespace steno::sql::openpgp {

// Also returns false unless the message has exactly one password, and AES or Triple DES.
bool IsIntact(std::string_view message, std::string_view password);

}  // namespace steno::sql::openpgp
