// Encrypted OpenPGP messages, for pgcrypto's pgp_* functions. RNP does all parsing and encryption.
// Errors are 39000 unless noted. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "sql/types/openpgp/options.h"
#include "sql/types/sql_error.h"

namespace steno::sql::openpgp {

// 0A000 for a password of more than 255 bytes.
SqlResult<std::string> EncryptWithPassword(std::string_view data, std::string_view password,
                                           const Options& options);
SqlResult<std::string> DecryptWithPassword(std::string_view message, std::string_view password);

// Uses the key's subkey for encryption, even if that has expired, as pgcrypto does.
SqlResult<std::string> EncryptWithKey(std::string_view data, std::string_view public_key,
                                      const Options& options);
SqlResult<std::string> DecryptWithKey(std::string_view message, std::string_view secret_key,
                                      std::string_view password);

// Returns the id of a key's subkey for encryption, or of a message's recipient: SYMKEY for a
// password, and ANYKEY if the recipient is hidden.
SqlResult<std::string> KeyId(std::string_view key_or_message);

// Whether this thread is inside RNP, which reports bad input on stderr.
bool IsCallingLibrary();

}  // namespace steno::sql::openpgp
