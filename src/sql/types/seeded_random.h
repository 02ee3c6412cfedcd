// The numbers behind random() after setseed(). The generator is xoroshiro128**, seeded by
// splitmix64, so that a seed gives the same numbers as in PostgreSQL.
#pragma once

#include <bit>
#include <cstdint>

namespace steno::sql {

class SeededRandom {
 public:
  explicit SeededRandom(uint64_t seed)
      : first_(Mix(seed + kStep)), second_(Mix(seed + 2 * kStep)) {}

  uint64_t Next() {
    const uint64_t result = std::rotl(first_ * 5, 7) * 9;
    second_ ^= first_;
    first_ = std::rotl(first_, 24) ^ second_ ^ (second_ << 16);
    second_ = std::rotl(second_, 37);
    return result;
  }

 private:
  static constexpr uint64_t kStep = 0x9E37'79B9'7F4A'7C15;

  static uint64_t Mix(uint64_t bits) {
    bits = (bits ^ (bits >> 30)) * 0xBF58'476D'1CE4'E5B9;
    bits = (bits ^ (bits >> 27)) * 0x94D0'49BB'1331'11EB;
    return bits ^ (bits >> 31);
  }

  uint64_t first_;
  uint64_t second_;
};

}  // namespace steno::sql
