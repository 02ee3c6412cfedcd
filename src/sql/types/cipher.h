// pgcrypto's raw encryption, by OpenSSL.
#pragma once

#include <string>
#include <string_view>

#include "sql/types/sql_error.h"

namespace steno::sql {

struct CipherCall {
  bool encrypts = true;
  std::string_view data;
  std::string_view key;
  std::string_view iv;
  std::string_view method;  // such as aes or aes-cbc/pad:pkcs
};

// 22023 for an unknown method, 0A000 for ciphers other than AES, 39000 for bad padding.
SqlResult<std::string> RunCipher(const CipherCall& call);

// Whether OpenSSL is configured to use only its FIPS provider.
bool IsFipsMode();

}  // namespace steno::sql
