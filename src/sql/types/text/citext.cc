#include "sql/types/text/citext.h"

#include <algorithm>

#include "absl/strings/ascii.h"

namespace steno::sql {
namespace {

bool StartsWithExtensionName(std::string_view text) {
  constexpr std::string_view kNames[] = {
      "::citext", "::hstore",  "::ltree",     "::lquery",      "::ltxtquery",
      "::vector", "::halfvec", "::sparsevec", " gin_trgm_ops", " gist_trgm_ops"};
  return std::ranges::any_of(kNames, [text](std::string_view name) {
    if (!text.starts_with(name)) return false;
    const char next = text.size() == name.size() ? ' ' : text[name.size()];
    return !absl::ascii_isalnum(static_cast<unsigned char>(next)) && next != '_' && next != '.';
  });
}

std::string WithPublicExtensionNames(std::string_view expr) {
  std::string out;
  for (size_t at = 0; at < expr.size(); ++at) {
    out.push_back(expr[at]);
    if (!StartsWithExtensionName(expr.substr(at))) continue;
    if (expr[at] == ':') out.push_back(expr[++at]);
    out += "public.";
  }
  return out;
}

}  // namespace

std::string WithCitextShown(std::string expr, bool visible) {
  constexpr std::string_view kOperator = "OPERATOR(public.";
  if (!visible) return WithPublicExtensionNames(expr);
  for (size_t at = expr.find(kOperator); at != std::string::npos; at = expr.find(kOperator, at)) {
    expr.erase(at, kOperator.size());
    const size_t end = expr.find(')', at);
    if (end != std::string::npos) expr.erase(end, 1);
  }
  return expr;
}

}  // namespace steno::sql
