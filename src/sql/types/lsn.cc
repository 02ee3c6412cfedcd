#include "sql/types/lsn.h"

#include <fmt/format.h>

#include <charconv>

#include "sql/types/errors.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

bool ParseLsnHalf(std::string_view text, uint32_t* half) {
  const char* const end = text.data() + text.size();
  const std::from_chars_result read = std::from_chars(text.data(), end, *half, 16);
  return text.size() <= 8 && read.ec == std::errc() && read.ptr == end;
}

}  // namespace

Datum FromLsn(uint64_t position) {
  std::string bytes;
  AppendBigEndian(position, &bytes);
  return Datum::String(bytes);
}

uint64_t ToLsn(const Datum& value) {
  return static_cast<uint64_t>(WireReader(value.as_string()).Int64());
}

SqlResult<Datum> ParseLsn(std::string_view text) {
  const size_t slash = text.find('/');
  uint32_t high = 0;
  uint32_t low = 0;
  if (slash == std::string_view::npos || !ParseLsnHalf(text.substr(0, slash), &high) ||
      !ParseLsnHalf(text.substr(slash + 1), &low)) {
    return errors::InvalidText(text, kLsnType);
  }
  return FromLsn(uint64_t{high} << 32 | low);
}

std::string LsnText(const Datum& value) {
  const uint64_t position = ToLsn(value);
  return fmt::format("{:X}/{:X}", position >> 32, position & UINT32_MAX);
}

SqlResult<Datum> LsnFromWire(std::string_view bytes) {
  if (bytes.size() != sizeof(uint64_t)) return errors::InvalidBinary("invalid length of pg_lsn");
  return Datum::String(bytes);
}

}  // namespace steno::sql
