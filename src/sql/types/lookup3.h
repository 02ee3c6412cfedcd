// Bob Jenkins' lookup3 hash with PostgreSQL's results, for hash partitions and hashtext(). Pure.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <string_view>

namespace steno::sql {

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

}  // namespace steno::sql
