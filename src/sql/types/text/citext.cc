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

// The length of the string literal or quoted identifier at the start of `text`, else 1. A doubled
// quote reads as the end of one and the start of the next.
size_t UnitLength(std::string_view text) {
  if (text[0] != '\'' && text[0] != '"') return 1;
  return std::min(text.find(text[0], 1), text.size() - 1) + 1;
}

}  // namespace

std::string WithCitextShown(std::string_view expr, bool visible) {
  constexpr std::string_view kOperator = "OPERATOR(public.";
  std::string out;
  while (!expr.empty()) {
    size_t length = UnitLength(expr);
    if (visible && expr.starts_with(kOperator) && expr.find(')') != std::string_view::npos) {
      length = expr.find(')') + 1;
      out += expr.substr(kOperator.size(), length - kOperator.size() - 1);
    } else if (!visible && StartsWithExtensionName(expr)) {
      length = expr[0] == ':' ? 2 : 1;
      out.append(expr.substr(0, length)).append("public.");
    } else {
      out += expr.substr(0, length);
    }
    expr.remove_prefix(length);
  }
  return out;
}

}  // namespace steno::sql
