#include "sql/types/text/regex_classes.h"

#include <fmt/format.h>
#include <utf8proc.h>

#include <string>

#include "absl/strings/ascii.h"

namespace steno::sql::regex {
namespace {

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

std::string RangesOf(bool (*is_member)(int32_t), bool complement) {
  constexpr int32_t kPointsEnd = 0x110000;
  std::string ranges;
  for (int32_t c = 0; c < kPointsEnd; ++c) {
    if (is_member(c) == complement) continue;
    const int32_t first = c;
    while (c + 1 < kPointsEnd && is_member(c + 1) != complement) ++c;
    ranges += fmt::format("\\x{{{:X}}}-\\x{{{:X}}}", first, c);
  }
  return ranges;
}

template <bool (*kIsMember)(int32_t)>
std::string_view MembersOf(bool complement) {
  if (complement) {
    static const auto* const others = new std::string(RangesOf(kIsMember, true));
    return *others;
  }
  static const auto* const members = new std::string(RangesOf(kIsMember, false));
  return *members;
}

}  // namespace

std::optional<std::string_view> UnicodeClass(std::string_view name, bool complement) {
  if (name == "alpha") return MembersOf<IsAlphaPoint>(complement);
  if (name == "alnum") return MembersOf<IsAlnumPoint>(complement);
  if (name == "word") return MembersOf<IsWordPoint>(complement);
  if (name == "upper") return MembersOf<IsUpperPoint>(complement);
  if (name == "lower") return MembersOf<IsLowerPoint>(complement);
  if (name == "space") return MembersOf<IsSpacePoint>(complement);
  if (name == "print") return MembersOf<IsPrintPoint>(complement);
  if (name == "graph") return MembersOf<IsGraphPoint>(complement);
  if (name == "punct") return MembersOf<IsPunctPoint>(complement);
  return std::nullopt;
}

}  // namespace steno::sql::regex
