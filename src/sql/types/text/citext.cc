#include "sql/types/text/citext.h"

namespace steno::sql {

std::string WithCitextShown(std::string expr, bool visible) {
  constexpr std::string_view kCast = "::citext";
  constexpr std::string_view kQualified = "::public.citext";
  constexpr std::string_view kOperator = "OPERATOR(public.";
  if (!visible) {
    for (size_t at = expr.find(kCast); at != std::string::npos; at = expr.find(kCast, at)) {
      expr.replace(at, kCast.size(), kQualified);
    }
    return expr;
  }
  for (size_t at = expr.find(kOperator); at != std::string::npos; at = expr.find(kOperator, at)) {
    expr.erase(at, kOperator.size());
    const size_t end = expr.find(')', at);
    if (end != std::string::npos) expr.erase(end, 1);
  }
  return expr;
}

}  // namespace steno::sql
