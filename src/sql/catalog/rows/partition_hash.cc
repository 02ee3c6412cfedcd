#include "sql/catalog/rows/partition_hash.h"

#include <string>

#include "sql/types/lookup3.h"
#include "sql/types/string_types.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// Folded to 32 bits, so that equal integers of all widths agree.
std::string HashedBytesOf(int64_t value) {
  const auto high = static_cast<uint32_t>(value >> 32);
  const uint32_t folded = static_cast<uint32_t>(value) ^ (value >= 0 ? high : ~high);
  std::string bytes;
  for (int shift = 0; shift < 32; shift += 8) bytes += static_cast<char>(folded >> shift);
  return bytes;
}

std::string HashedBytesOf(TypeId type, const Datum& value) {
  switch (value.kind()) {
    case Datum::Kind::kBool:
      return HashedBytesOf(value.as_bool() ? 1 : 0);
    case Datum::Kind::kInt:
      return HashedBytesOf(value.as_int());
    case Datum::Kind::kUuid:
      return {value.as_uuid().bytes.begin(), value.as_uuid().bytes.end()};
    default:
      return std::string(type == TypeId::kBpchar ? StripTrailingBlanks(value.as_string())
                                                 : value.as_string());
  }
}

}  // namespace

uint64_t StableHash(std::string_view bytes, uint64_t seed) {
  return Lookup3(bytes.size(), seed).Hash(bytes);
}

bool HasPartitionHash(TypeId type) {
  switch (type) {
    case TypeId::kBool:
    case TypeId::kDate:
    case TypeId::kTime:
    case TypeId::kTimestamp:
    case TypeId::kTimestampTz:
    case TypeId::kUuid:
    case TypeId::kText:
    case TypeId::kVarchar:
    case TypeId::kBpchar:
    case TypeId::kName:
    case TypeId::kBytea:
      return true;
    default:
      return IsInteger(type);
  }
}

uint64_t PartitionHash(std::span<const Type> types, std::span<const Datum> key) {
  constexpr uint64_t kSeed = 0x7A5B22367996DCFD;
  constexpr uint64_t kSalt = 0x49A0F4DD15E5A8E3;
  uint64_t hash = 0;
  for (size_t i = 0; i < key.size(); ++i) {
    if (key[i].is_null()) continue;
    const uint64_t one = StableHash(HashedBytesOf(Uncollated(types[i].id), key[i]), kSeed);
    hash ^= one + kSalt + (hash << 54) + (hash >> 7);
  }
  return hash;
}

}  // namespace steno::sql
