#include "sql/types/text/unicode.h"

#include <utf8proc.h>

#include <array>

#include "base/check.h"
#include "base/utf8.h"

namespace steno::sql {
namespace {

int32_t TakeCodePoint(std::string_view* text) {
  const std::string_view character = utf8::FirstCharacter(*text);
  text->remove_prefix(character.size());
  return static_cast<int32_t>(utf8::Decode(character));
}

}  // namespace

std::string FoldCaseFully(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    std::array<int32_t, 4> folded;
    const utf8proc_ssize_t count = utf8proc_decompose_char(
        TakeCodePoint(&text), folded.data(), folded.size(), UTF8PROC_CASEFOLD, nullptr);
    CHECK(count >= 0 && count <= std::ssize(folded));
    for (utf8proc_ssize_t i = 0; i < count; ++i) utf8::Append(folded[i], &out);
  }
  return out;
}

bool IsAssignedInUnicode(std::string_view text) {
  while (!text.empty()) {
    if (utf8proc_category(TakeCodePoint(&text)) == UTF8PROC_CATEGORY_CN) return false;
  }
  return true;
}

std::string UnicodeVersion() {
  const std::string version = utf8proc_unicode_version();
  return version.substr(0, version.rfind('.'));
}

}  // namespace steno::sql
