#include "sql/types/text/unaccent.h"

#include <unicode/translit.h>

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "base/utf8.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

using Replacements = std::map<uint32_t, std::string>;

// Empty if ICU lacks the transliteration data.
Replacements MakeReplacements() {
  UErrorCode status = U_ZERO_ERROR;
  const auto open = [&](const char* id) {
    return std::unique_ptr<icu::Transliterator>(
        icu::Transliterator::createInstance(id, UTRANS_FORWARD, status));
  };
  const auto latin = open("Latin-ASCII");
  const auto marks = open("NFD; [:Mn:] Remove");
  if (U_FAILURE(status) != 0) return {};
  Replacements all = {{0x401, "Е"}, {0x451, "е"}};
  constexpr std::pair<uint32_t, uint32_t> kBlocks[] = {
      {0xA1, 0x3FF}, {0x1D00, 0x33FF}, {0xA720, 0xA7FF}, {0xFB00, 0xFB06}, {0xFE10, 0xFF64}};
  for (const auto& [first, last] : kBlocks) {
    for (uint32_t code = first; code <= last; ++code) {
      const bool greek = (code >= 0x386 && code <= 0x3CE) || (code >= 0x1F00 && code <= 0x1FFC);
      const bool combining = code >= 0x300 && code <= 0x362;
      const icu::UnicodeString before(static_cast<UChar32>(code));
      icu::UnicodeString after = before;
      (greek || combining ? marks : latin)->transliterate(after);
      if (after != before) after.toUTF8String(all[code]);
    }
  }
  return all;
}

}  // namespace

SqlResult<std::string> Unaccent(std::string_view text) {
  static const auto* const replacements = new Replacements(MakeReplacements());
  if (replacements->empty()) return errors::Internal("ICU has no transliteration data");
  std::string out;
  while (!text.empty()) {
    const std::string_view character = utf8::FirstCharacter(text);
    text.remove_prefix(character.size());
    const auto found =
        character.size() == 1 ? replacements->end() : replacements->find(utf8::Decode(character));
    out += found == replacements->end() ? character : std::string_view(found->second);
  }
  return out;
}

}  // namespace steno::sql
