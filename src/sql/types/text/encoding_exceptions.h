// Where PostgreSQL's convert() and the C library's iconv disagree. Data has to mean the same after
// a migration, so PostgreSQL decides. tests/sql/test_encodings.py compares every character, and
// prints those that belong here. Internal to the type library.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace steno::sql {

// Consecutive characters with consecutive codes.
struct EncodingException {
  enum class Direction : uint8_t { kRead, kWrite, kBoth };
  uint32_t code = 0;       // the bytes of the first, big-endian
  uint32_t character = 0;  // 0: it is refused, because PostgreSQL reads it as ASCII
  uint8_t count = 1;
  Direction direction = Direction::kBoth;
};

std::span<const EncodingException> ExceptionsOfEncoding(std::string_view name);

}  // namespace steno::sql
