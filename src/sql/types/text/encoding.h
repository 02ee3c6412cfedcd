// The character encodings that clients may use. All text inside Steno is UTF-8, so it is converted
// where it enters and leaves: in net/pgwire, in parameters, in COPY and in replication streams.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sql/types/sql_error.h"

namespace steno::sql {

struct TextEncoding {
  // How the first bytes of a character give its length. A byte below 0x80 is always ASCII there.
  enum class Layout : uint8_t { kOneByte, kTwoBytes, kEuc, kEucTaiwan, kShiftJis, kGb18030 };

  std::string_view name;
  const char* iconv_name = nullptr;  // null: text is not converted
  std::string_view aliases = {};     // lowercase letters and digits, separated by spaces
  Layout layout = Layout::kOneByte;
  int character_bytes_max = 1;

  bool converts() const { return iconv_name != nullptr; }
};

// Only the letters and digits of `name` count, in any case. Both return null if there is none.
const TextEncoding* FindEncoding(std::string_view name);
const TextEncoding* EncodingByNumber(int64_t number);
// PostgreSQL's number for it.
int NumberOfEncoding(const TextEncoding& encoding);
// 0A000 if this node cannot convert it.
SqlStatus CheckConvertible(const TextEncoding& encoding);

// Appends the whole characters at the front of *bytes as UTF-8, and removes them. What remains is
// the start of a character, or after an error the character at fault. 22021, 22P05.
SqlStatus DecodeSome(const TextEncoding& encoding, std::string_view* bytes, std::string* out);
// The same for a complete text. The result has yet to pass ValidateUtf8.
SqlResult<std::string> DecodeText(const TextEncoding& encoding, std::string_view bytes);

// Replaces the UTF-8 in *buffer from `start` on with its encoded form. 22P05.
SqlStatus EncodeTail(const TextEncoding& encoding, size_t start, std::string* buffer);
// For names and messages, which must be sent: a character that the encoding lacks becomes '?'.
std::string EncodeOrReplace(const TextEncoding& encoding, std::string_view text);

}  // namespace steno::sql
