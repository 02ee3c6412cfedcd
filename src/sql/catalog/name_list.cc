#include "sql/catalog/name_list.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"

namespace steno::sql {

std::optional<std::vector<std::string>> SplitNames(std::string_view text) {
  std::vector<std::string> names;
  size_t at = 0;
  const auto skip = [&] {
    while (at < text.size() && absl::ascii_isspace(static_cast<unsigned char>(text[at]))) ++at;
  };
  skip();
  if (at == text.size()) return names;
  for (;;) {
    skip();
    std::string name;
    if (at < text.size() && text[at] == '"') {
      for (++at; at < text.size(); ++at) {
        if (text[at] == '"') {
          ++at;  // two of them are one of the name
          if (at >= text.size() || text[at] != '"') break;
        }
        name.push_back(text[at]);
      }
    } else {
      const size_t end = std::min(text.find_first_of(", \t\n", at), text.size());
      name = absl::AsciiStrToLower(std::string(text.substr(at, end - at)));
      if (name.empty()) return std::nullopt;
      at = end;
    }
    names.push_back(std::move(name));
    skip();
    if (at == text.size()) return names;
    if (text[at++] != ',') return std::nullopt;
  }
}

}  // namespace steno::sql
