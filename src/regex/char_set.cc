#include "regex/char_set.h"

#include <utf8proc.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"

namespace steno::regex {
namespace {

constexpr uint32_t kLastAscii = 0x7F;

bool InCategories(int32_t c, utf8proc_category_t first, utf8proc_category_t last) {
  const utf8proc_category_t category = utf8proc_category(c);
  return category >= first && category <= last;
}

// As in the C library, the vowel signs of a script and digits other than 0 to 9 count as letters,
// and the combining accents that all scripts share do not.
bool IsAlphaPoint(int32_t c) {
  if (c < 0x80) return absl::ascii_isalpha(static_cast<unsigned char>(c));
  const bool is_accent = (c >= 0x300 && c <= 0x36F) || (c >= 0x1AB0 && c <= 0x1AFF) ||
                         (c >= 0x1DC0 && c <= 0x1DFF) || (c >= 0x20D0 && c <= 0x20FF) ||
                         (c >= 0xFE00 && c <= 0xFE2F);
  return !is_accent && InCategories(c, UTF8PROC_CATEGORY_LU, UTF8PROC_CATEGORY_NL);
}
bool IsAlnumPoint(int32_t c) {
  return (c >= '0' && c <= '9') || IsAlphaPoint(c);
}
bool IsWordPoint(int32_t c) {
  return c == '_' || IsAlnumPoint(c);
}
bool IsUpperPoint(int32_t c) {
  return utf8proc_category(c) == UTF8PROC_CATEGORY_LU || utf8proc_tolower(c) != c;
}
bool IsLowerPoint(int32_t c) {
  return utf8proc_category(c) == UTF8PROC_CATEGORY_LL || utf8proc_toupper(c) != c;
}
bool IsSpacePoint(int32_t c) {
  if (c < 0x80) return absl::ascii_isspace(static_cast<unsigned char>(c));
  const bool is_no_break = c == 0xA0 || c == 0x2007 || c == 0x202F;
  return !is_no_break && InCategories(c, UTF8PROC_CATEGORY_ZS, UTF8PROC_CATEGORY_ZP);
}
bool IsPrintPoint(int32_t c) {
  return InCategories(c, UTF8PROC_CATEGORY_LU, UTF8PROC_CATEGORY_ZS) ||
         InCategories(c, UTF8PROC_CATEGORY_CF, UTF8PROC_CATEGORY_CF);
}
bool IsGraphPoint(int32_t c) {
  return IsPrintPoint(c) && !IsSpacePoint(c);
}
bool IsPunctPoint(int32_t c) {
  return IsGraphPoint(c) && !IsAlnumPoint(c);
}
bool IsDigitPoint(int32_t c) {
  return c >= '0' && c <= '9';
}
bool IsHexDigitPoint(int32_t c) {
  return c < 0x80 && absl::ascii_isxdigit(static_cast<unsigned char>(c));
}
bool IsBlankPoint(int32_t c) {
  return c == ' ' || c == '\t';
}
bool IsControlPoint(int32_t c) {
  return c < 0x20 || (c >= 0x7F && c <= 0x9F);
}
bool IsAsciiPoint(int32_t c) {
  return c < 0x80;
}

CharSet SetOfMembers(bool (*is_member)(int32_t), uint32_t last) {
  std::vector<CharRange> ranges;
  for (uint32_t c = 0; c <= last; ++c) {
    if (!is_member(static_cast<int32_t>(c))) continue;
    if (ranges.empty() || ranges.back().last + 1 != c) ranges.push_back({c, c});
    ranges.back().last = c;
  }
  return CharSet(std::move(ranges));
}

template <bool (*kIsMember)(int32_t), uint32_t kLast = kLastCharacter>
const CharSet* MembersOf(Alphabet alphabet) {
  if (alphabet == Alphabet::kAscii) {
    static const auto* const ascii = new CharSet(SetOfMembers(kIsMember, kLastAscii));
    return ascii;
  }
  static const auto* const all = new CharSet(SetOfMembers(kIsMember, kLast));
  return all;
}

uint32_t UpperOf(uint32_t c) {
  constexpr uint32_t kSharpS = 0xDF;  // the C library gives it no capital
  return c == kSharpS ? c : static_cast<uint32_t>(utf8proc_toupper(static_cast<int32_t>(c)));
}

}  // namespace

CharSet::CharSet(std::vector<CharRange> ranges) {
  std::ranges::sort(ranges, {}, &CharRange::first);
  for (const CharRange& range : ranges) {
    if (ranges_.empty() || range.first > ranges_.back().last + 1) ranges_.push_back(range);
    ranges_.back().last = std::max(ranges_.back().last, range.last);
  }
  for (const CharRange& range : ranges_) {
    for (uint32_t c = range.first; c <= std::min(range.last, kLastAscii); ++c) ascii_.set(c);
  }
}

bool CharSet::Search(uint32_t c) const {
  const auto found = std::ranges::lower_bound(ranges_, c, {}, &CharRange::last);
  return found != ranges_.end() && found->first <= c;
}

bool CharSet::Overlaps(const CharSet& other) const {
  auto mine = ranges_.begin();
  auto theirs = other.ranges_.begin();
  while (mine != ranges_.end() && theirs != other.ranges_.end()) {
    if (mine->last < theirs->first) {
      ++mine;
    } else if (theirs->last < mine->first) {
      ++theirs;
    } else {
      return true;
    }
  }
  return false;
}

CharSet CharSet::Complement() const {
  std::vector<CharRange> gaps;
  uint32_t next = 0;
  for (const CharRange& range : ranges_) {
    if (range.first > next) gaps.push_back({next, range.first - 1});
    next = range.last + 1;
  }
  if (next <= kLastCharacter) gaps.push_back({next, kLastCharacter});
  return CharSet(std::move(gaps));
}

const CharSet* FindClass(std::string_view name, Alphabet alphabet) {
  constexpr uint32_t kLastLatin1 = 0xFF;
  if (name == "word") return MembersOf<IsWordPoint>(alphabet);
  if (name == "space") return MembersOf<IsSpacePoint>(alphabet);
  if (name == "alpha") return MembersOf<IsAlphaPoint>(alphabet);
  if (name == "alnum") return MembersOf<IsAlnumPoint>(alphabet);
  if (name == "upper") return MembersOf<IsUpperPoint>(alphabet);
  if (name == "lower") return MembersOf<IsLowerPoint>(alphabet);
  if (name == "print") return MembersOf<IsPrintPoint>(alphabet);
  if (name == "graph") return MembersOf<IsGraphPoint>(alphabet);
  if (name == "punct") return MembersOf<IsPunctPoint>(alphabet);
  if (name == "digit") return MembersOf<IsDigitPoint, kLastAscii>(alphabet);
  if (name == "xdigit") return MembersOf<IsHexDigitPoint, kLastAscii>(alphabet);
  if (name == "blank") return MembersOf<IsBlankPoint, kLastAscii>(alphabet);
  if (name == "ascii") return MembersOf<IsAsciiPoint, kLastAscii>(alphabet);
  if (name == "cntrl") return MembersOf<IsControlPoint, kLastLatin1>(alphabet);
  return nullptr;
}

uint32_t LowerOf(uint32_t c) {
  return static_cast<uint32_t>(utf8proc_tolower(static_cast<int32_t>(c)));
}

size_t AppendOtherCases(CharRange range, std::vector<CharRange>* out) {
  constexpr uint32_t kLastWithCase = 0x1FFFF;
  size_t count = 0;
  for (uint32_t c = range.first; c <= std::min(range.last, kLastWithCase); ++c, ++count) {
    for (const uint32_t other : {LowerOf(c), UpperOf(c)}) {
      if (other < range.first || other > range.last) out->push_back({other, other});
    }
  }
  return count;
}

}  // namespace steno::regex
