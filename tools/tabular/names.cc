#include "tabular/names.h"

#include <fmt/format.h>

#include <cctype>
#include <set>

#include "base/utf8.h"
#include "sql/types/text/text_functions.h"

namespace steno::tabular {
namespace {

constexpr size_t kNameBytesMax = 63;
constexpr size_t kSuffixBytesMax = 6;

// Above ASCII these are letters, but for the signs in Latin-1, dashes, quotes and currencies.
bool BelongsToName(std::string_view character) {
  if (character.size() == 1) return std::isalnum(static_cast<unsigned char>(character[0])) != 0;
  const uint32_t code = utf8::Decode(character);
  return code >= 0xC0 && (code < 0x2000 || code >= 0x2C00) && code != 0xD7 && code != 0xF7;
}

}  // namespace

std::string MakeName(std::string_view text) {
  const auto lower = sql::kernels::Lower(sql::Datum::String(text));
  if (lower.has_value()) text = lower->as_string();
  std::string name;
  bool gap = false;
  while (!text.empty()) {
    const std::string_view character = utf8::FirstCharacter(text);
    text.remove_prefix(character.size());
    if (!BelongsToName(character)) {
      gap = !name.empty();
      continue;
    }
    if (gap) name += '_';
    gap = false;
    name += character;
  }
  if (!name.empty() && std::isdigit(static_cast<unsigned char>(name[0])) != 0) name.insert(0, "_");
  return std::string(utf8::Truncate(name, kNameBytesMax));
}

std::vector<std::string> MakeNames(const std::vector<std::string>& texts) {
  std::vector<std::string> names;
  std::set<std::string> seen;
  for (size_t i = 0; i < texts.size(); ++i) {
    std::string name = MakeName(texts[i]);
    if (name.empty()) name = fmt::format("column_{}", i + 1);
    const std::string base(utf8::Truncate(name, kNameBytesMax - kSuffixBytesMax));
    for (int n = 2; !seen.insert(name).second; ++n) name = fmt::format("{}_{}", base, n);
    names.push_back(std::move(name));
  }
  return names;
}

}  // namespace steno::tabular
