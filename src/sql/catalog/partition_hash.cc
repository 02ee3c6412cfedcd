#include "sql/catalog/partition_hash.h"

#include <array>
#include <bit>
#include <string>

#include "sql/types/string_types.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

class Lookup3 {
 public:
  Lookup3(size_t length, uint64_t seed) {
    state_.fill(0x9e3779b9 + static_cast<uint32_t>(length) + 3923095);
    if (seed == 0) return;
    state_[0] += static_cast<uint32_t>(seed >> 32);
    state_[1] += static_cast<uint32_t>(seed);
    Mix();
  }

  uint64_t Hash(std::string_view bytes) {
    constexpr size_t kBlock = 12;
    for (; bytes.size() >= kBlock; bytes.remove_prefix(kBlock)) {
      for (size_t i = 0; i < kBlock; ++i) AddByte(i, bytes[i]);
      Mix();
    }
    // The last block leaves out the lowest byte of the third word.
    for (size_t i = 0; i < bytes.size(); ++i) AddByte(i < 8 ? i : i + 1, bytes[i]);
    size_t word = 2;
    for (const int bits : {14, 11, 25, 16, 4, 14, 24}) {
      const uint32_t previous = state_[(word + 2) % 3];
      state_[word] = (state_[word] ^ previous) - std::rotl(previous, bits);
      word = (word + 1) % 3;
    }
    return uint64_t{state_[1]} << 32 | state_[2];
  }

 private:
  void AddByte(size_t at, char byte) {
    state_[at / 4] += uint32_t{static_cast<uint8_t>(byte)} << (at % 4 * 8);
  }
  void Mix() {
    size_t word = 0;
    for (const int bits : {4, 6, 8, 16, 19, 4}) {
      uint32_t& previous = state_[(word + 2) % 3];
      state_[word] = (state_[word] - previous) ^ std::rotl(previous, bits);
      previous += state_[(word + 1) % 3];
      word = (word + 1) % 3;
    }
  }

  std::array<uint32_t, 3> state_{};
};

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
    const uint64_t one = StableHash(HashedBytesOf(types[i].id, key[i]), kSeed);
    hash ^= one + kSalt + (hash << 54) + (hash >> 7);
  }
  return hash;
}

}  // namespace steno::sql
