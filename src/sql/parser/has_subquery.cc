#include "sql/parser/has_subquery.h"

#include "sql/parser/tree_walk.h"

namespace steno::sql {
namespace {

struct SubqueryFinder : TreeWalk<SubqueryFinder> {
  using TreeWalk::Enter;
  bool Enter(const ast::SubqueryExpr&) {
    found = true;
    return false;
  }

  bool found = false;
};

}  // namespace

bool HasSubquery(const ast::Expr& expr) {
  SubqueryFinder finder;
  finder.Look(expr);
  return finder.found;
}

}  // namespace steno::sql
