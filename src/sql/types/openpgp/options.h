// The options of pgcrypto's pgp_* functions: "cipher-algo=aes256, compress-algo=1". Pure.
#pragma once

#include <string_view>

#include "sql/types/sql_error.h"

namespace steno::sql::openpgp {

// Algorithms have RNP's names.
struct Options {
  const char* cipher = "AES128";
  const char* compression = nullptr;
  int compression_level = 6;
  const char* s2k_digest = "SHA1";
  int s2k_count = 253952;  // the highest that pgcrypto chooses by itself
  bool converts_crlf = false;
  bool is_text = false;     // decided by the function, not by an option
  bool is_unicode = false;  // whether text is marked as UTF-8
};

enum class Purpose { kEncryptWithPassword, kEncryptWithKey, kDecrypt };

// 39000 for invalid options, 0A000 for those that ask for a message which RNP cannot write.
SqlResult<Options> ParseOptions(std::string_view text, Purpose purpose);

}  // namespace steno::sql::openpgp
