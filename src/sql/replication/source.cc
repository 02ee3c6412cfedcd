#include "sql/replication/source.h"

namespace steno::sql {
namespace {

std::string Enclosed(std::string_view text, char quote, std::string_view doubled) {
  std::string out(1, quote);
  for (const char c : text) out.append(doubled.find(c) == std::string_view::npos ? 1 : 2, c);
  return out + quote;
}

}  // namespace

std::string QuotedName(std::string_view name) {
  return Enclosed(name, '"', "\"");
}

std::string QuotedText(std::string_view text) {
  return (text.find('\\') == std::string_view::npos ? "" : "E") + Enclosed(text, '\'', "'\\");
}

std::string QuotedTexts(const std::vector<std::string>& texts) {
  std::string list;
  for (const std::string& text : texts) list += (list.empty() ? "" : ", ") + QuotedText(text);
  return list;
}

}  // namespace steno::sql
