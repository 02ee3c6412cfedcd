#include "sql/types/text/citext.h"

namespace steno::sql {

std::string WithCitextShown(std::string expr, bool visible) {
  constexpr std::string_view kOperator = "OPERATOR(public.";
  if (!visible) {
    for (const std::string_view name : {"::citext", "::hstore", "::ltree", "::lquery",
                                        "::ltxtquery", " gin_trgm_ops", " gist_trgm_ops"}) {
      for (size_t at = expr.find(name); at != std::string::npos; at = expr.find(name, at)) {
        at = expr.find_first_not_of(": ", at);
        expr.insert(at, "public.");
      }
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
