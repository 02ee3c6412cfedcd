// Sets of characters, and the named classes of regular expressions. Pure.
#pragma once

#include <bitset>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace steno::regex {

inline constexpr uint32_t kLastCharacter = 0x10FFFF;

// What classes such as \w contain. For a text that is ASCII both give the same result, and the
// first is much faster.
enum class Alphabet : uint8_t { kAscii, kUnicode };

struct CharRange {
  uint32_t first = 0;
  uint32_t last = 0;
};

class CharSet {
 public:
  CharSet() = default;
  // The ranges may overlap, and be in any order.
  explicit CharSet(std::vector<CharRange> ranges);

  // Ascending, with gaps between them.
  std::span<const CharRange> ranges() const { return ranges_; }
  bool Contains(uint32_t c) const { return c < ascii_.size() ? ascii_[c] : Search(c); }
  bool Overlaps(const CharSet& other) const;
  CharSet Complement() const;

 private:
  bool Search(uint32_t c) const;

  std::vector<CharRange> ranges_;
  std::bitset<0x80> ascii_;
};

// Returns the class "alpha", "word" and so on, or null if there is none of that name. Thread-safe.
const CharSet* FindClass(std::string_view name, Alphabet alphabet);

uint32_t LowerOf(uint32_t c);
// Appends the other cases of the range's characters. Returns how many characters it has looked at.
size_t AppendOtherCases(CharRange range, std::vector<CharRange>* out);

}  // namespace steno::regex
