// Views in FROM: their queries take their place. A view sees neither the members of WITH nor the
// columns of the query that names it.
#include <algorithm>
#include <span>
#include <utility>

#include "sql/binder/check_access.h"
#include "sql/binder/locking.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/stored/open.h"

namespace steno::sql {
namespace {

// Views of views, as deep as their queries can be bound in each other.
constexpr int kViewsMax = 100;

// A view's columns keep the ids that its query has named. Those names count as reads of the
// relations below the view, but not of the view itself.
void ChargeNamedColumns(size_t first_use, size_t first_named, BindContext* context) {
  const auto charge = [&](RelationUse& use) {
    for (const ColumnId id : std::span(context->reads.columns).subspan(first_named)) {
      const auto column = use.columns.find(id);
      if (column != use.columns.end()) use.read.insert(column->second);
    }
  };
  std::ranges::for_each(std::span(context->access.uses).subspan(first_use), charge);
  std::ranges::for_each(context->access.policy_uses, charge);
  const auto named = std::span(context->reads.columns).subspan(first_named);
  context->reads.in_views.insert(context->reads.in_views.end(), named.begin(), named.end());
  context->reads.columns.resize(first_named);
}

}  // namespace

SqlResult<BoundFrom> QueryBinder::BindView(const ViewDescriptor& view, const ast::Alias& alias,
                                           int position) {
  if (context_.limits.views >= kViewsMax) return errors::StatementTooComplex();
  RETURN_IF_ERROR(CheckMayExpand(view, context_));
  // Root's uses are not noted, but inside root's view a historical read is still the reader's.
  if (context_.user == kRootRoleId && context_.view->AccessOf(view.id).past != nullptr) {
    ASSIGN_OR_RETURN(Relation relation, context_.view->FindRelation(view.id));
    RETURN_IF_ERROR(CheckUse(context_.view, {std::move(relation), kRootRoleId}));
  }
  ASSIGN_OR_RETURN(const ast::QueryPtr query, OpenQuery(view.query, context_.view));

  const std::string& name = alias.name.empty() ? view.name : alias.name;
  Options options;
  options.locking = LockingInside(from_locking_, name);
  std::vector<Cte> around = std::exchange(ctes_, {});
  std::vector<ast::LockingClause> locking = std::exchange(from_locking_, {});
  VariableNames* const variables = std::exchange(context_.variables, nullptr);
  const bool as_invoker = context_.view->AccessOf(view.id).as_invoker;
  // What it shows is its owner's to show; or that of whoever asks, also through other views.
  const DescriptorId user =
      std::exchange(context_.user, as_invoker ? context_.invoker : view.owner);
  const size_t first_use = context_.access.uses.size();
  const size_t first_named = context_.reads.columns.size();
  ++context_.limits.views;
  SqlResult<BoundQuery> bound = [&] {
    const Unnoted unnoted(&context_);
    return BindQuery(*query, nullptr, std::move(options));
  }();
  --context_.limits.views;
  ChargeNamedColumns(first_use, first_named, &context_);
  context_.user = user;
  context_.variables = variables;
  from_locking_ = std::move(locking);
  ctes_ = std::move(around);
  // A position in the view's text tells nobody anything.
  if (!bound.has_value()) return std::move(bound).error().At(0);

  for (size_t i = 0; i < view.columns.size(); ++i) bound->names[i] = view.columns[i].name;
  ASSIGN_OR_RETURN(BoundFrom derived, Derived(*std::move(bound), name, alias.columns, position));
  BoundFrom out;
  out.plan = std::move(derived.plan);
  if (context_.view->AccessOf(view.id).is_barrier()) out.plan = WithBarrier(std::move(out.plan));
  ScopeTable entry{.alias = name, .relation = view.name};
  if (alias.name.empty()) entry.schema = context_.view->SchemaName(view.schema_id);
  out.scope.AddTable(std::move(entry));
  uint32_t number = 0;
  for (ScopeColumn column : derived.scope.columns()) {
    ++number;
    if (column.name == view.columns[number - 1].name) {
      column.source = {view.id, number <= alias.columns.size() ? 0 : number, alias.name.empty()};
    }
    out.scope.Add(std::move(column));
  }
  return out;
}

}  // namespace steno::sql
