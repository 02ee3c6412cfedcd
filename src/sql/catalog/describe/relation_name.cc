#include "sql/catalog/describe/relation_name.h"

namespace steno::sql {

std::vector<std::string> SplitRelationName(std::string_view text) {
  std::vector<std::string> parts(1);
  bool quoted = false;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quoted) {
      const bool escape = c == '"' && i + 1 < text.size() && text[i + 1] == '"';
      if (escape) ++i;
      if (c == '"' && !escape) {
        quoted = false;
      } else {
        parts.back() += c;
      }
    } else if (c == '"') {
      quoted = true;
    } else if (c == '.') {
      parts.emplace_back();
    } else if (c != ' ') {
      parts.back() += c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    }
  }
  return parts;
}

}  // namespace steno::sql
