// KeyFilter: a Bloom filter whose bits for a key are all in one word. About 0.5 % of absent keys
// pass. Internal to this directory. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace steno::sql {

class KeyFilter {
 public:
  explicit KeyFilter(size_t keys) : words_((keys / kKeysPerWord) + 1) {}

  void Add(uint64_t hash) { words_[WordOf(hash)] |= BitsOf(hash); }
  bool MayHave(uint64_t hash) const { return (~words_[WordOf(hash)] & BitsOf(hash)) == 0; }

 private:
  static constexpr size_t kKeysPerWord = 4;

  size_t WordOf(uint64_t hash) const { return (hash >> 32) % words_.size(); }
  static uint64_t BitsOf(uint64_t hash) {
    uint64_t bits = 0;
    for (int i = 0; i < 5; ++i, hash >>= 6) bits |= uint64_t{1} << (hash % 64);
    return bits;
  }

  std::vector<uint64_t> words_;
};

}  // namespace steno::sql
