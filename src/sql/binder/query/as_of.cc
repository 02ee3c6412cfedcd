#include "sql/binder/query/as_of.h"

#include <utility>

#include "absl/cleanup/cleanup.h"
#include "sql/binder/check_access.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlResult<BoundQuery> BindAsOf(const ast::QueryBody& body, BindContext* context,
                               absl::FunctionRef<SqlResult<BoundQuery>()> bind) {
  if (body.kind != ast::QueryBodyKind::kSelect) return bind();
  const ast::Expr* const time = ast::As<ast::Select>(body).as_of.get();
  if (time == nullptr) return bind();
  if (context->view == nullptr || context->stored || context->names != nullptr) {
    return errors::FeatureNotSupported("AS OF SYSTEM TIME is not supported in stored queries")
        .At(time->position);
  }
  SqlResult<CatalogView*> past = context->view->At(*time);
  if (!past.has_value()) return Positioned(std::move(past).error(), time->position);
  context->cacheable = false;

  // Only the past view knows these relations, so their privileges are checked here.
  BindContext outer(*past);
  const auto swap = [&] {
    std::swap(context->view, outer.view);
    std::swap(context->uses, outer.uses);
    std::swap(context->policies, outer.policies);
    std::swap(context->policy_uses, outer.policy_uses);
    std::swap(context->read_only, outer.read_only);
  };
  swap();
  const absl::Cleanup restore = swap;
  ASSIGN_OR_RETURN(BoundQuery bound, bind());
  if (!context->read_only) {
    return errors::Make(sqlstate::kReadOnlySqlTransaction,
                        "a query with AS OF SYSTEM TIME cannot lock or change rows");
  }
  RETURN_IF_ERROR(CheckAccess(*context));
  return bound;
}

}  // namespace steno::sql
