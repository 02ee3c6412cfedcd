#include "sql/catalog/describe/signature_text.h"

#include "sql/catalog/describe/relation_name.h"

namespace steno::sql {
namespace {

// Returns the position of the first of `wanted` outside quotes and parentheses, or the size.
size_t FindOutermost(std::string_view text, std::string_view wanted) {
  bool quoted = false;
  int depth = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"') quoted = !quoted;
    if (quoted) continue;
    if (depth == 0 && wanted.find(text[i]) != std::string_view::npos) return i;
    if (text[i] == '(') ++depth;
    if (text[i] == ')') --depth;
  }
  return text.size();
}

}  // namespace

SignatureText SplitSignature(std::string_view text) {
  const size_t open = FindOutermost(text, "(");
  SignatureText signature{SplitRelationName(text.substr(0, open)), std::nullopt};
  if (open == text.size()) return signature;
  std::string_view list = text.substr(open + 1);
  list = list.substr(0, FindOutermost(list, ")"));
  std::vector<std::string_view>& types = signature.types.emplace();
  while (list.find_first_not_of(" \t\r\n") != std::string_view::npos) {
    const size_t comma = FindOutermost(list, ",");
    types.push_back(list.substr(0, comma));
    list.remove_prefix(comma == list.size() ? comma : comma + 1);
  }
  return signature;
}

}  // namespace steno::sql
