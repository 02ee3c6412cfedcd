// WITH: its members, and references to them.
//
// A member is bound once, where it is defined, and what refers to it scans what it gives;
// place_ctes.h then puts those with a single reference back in its place. Only a member that uses
// columns of the queries around WITH is different for each of their rows, and is bound anew at each
// reference.
#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "sql/binder/change_binder.h"
#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/place_ctes.h"
#include "sql/binder/query_binder.h"
#include "sql/parser/table_names.h"
#include "sql/types/limits.h"

namespace steno::sql {
namespace {

bool AnyInTree(const LogicalNode& node, bool (*predicate)(const LogicalNode&)) {
  return predicate(node) || std::any_of(node.inputs.begin(), node.inputs.end(),
                                        [&](auto& input) { return AnyInTree(*input, predicate); });
}

bool IsVolatile(const LogicalNode& root) {
  return AnyInTree(root, [](const LogicalNode& node) {
    bool found = false;
    ForEachExpr(node, [&](const ExprPtr& e) {
      found = found || (e != nullptr && VolatilityOf(*e) == Volatility::kVolatile);
    });
    return found;
  });
}

// Unlike IsVolatile, it trusts how user-defined functions are declared.
bool CallsVolatileFunction(const LogicalNode& root) {
  return AnyInTree(root, [](const LogicalNode& node) {
    bool found = false;
    ForEachExpr(node, [&](const ExprPtr& e) {
      found = found || (e != nullptr && AnyNode(*e, IsVolatileCall));
    });
    return found;
  });
}

bool Locks(const LogicalNode& root) {
  return AnyInTree(root, [](const LogicalNode& node) { return node.kind == LogicalKind::kLock; });
}

// Whether it reads the work table of a recursive query around it.
void CollectWorkTables(const LogicalNode& node, std::set<int>* read, std::set<int>* made) {
  if (node.kind == LogicalKind::kWorkTableScan) {
    read->insert(As<LogicalWorkTableScan>(node).work_table);
  }
  if (node.kind == LogicalKind::kRecursiveUnion) {
    made->insert(As<LogicalRecursiveUnion>(node).work_table);
  }
  for (const LogicalPtr& input : node.inputs) CollectWorkTables(*input, read, made);
}
bool ReadsWorkTable(const LogicalNode& root) {
  std::set<int> read;
  std::set<int> made;
  CollectWorkTables(root, &read, &made);
  return !std::ranges::includes(made, read);
}

// Around what is no longer at the top of the statement.
const Scope& Below() {
  static const auto* const scope = new Scope();
  return *scope;
}

// A change in WITH; without RETURNING it has no columns.
SqlResult<BoundQuery> BindChange(BindContext* context, QueryBinder* queries,
                                 const ast::Statement& statement) {
  const auto bind = [&](const auto& change, auto* binder) -> SqlResult<BoundQuery> {
    ASSIGN_OR_RETURN(const size_t pushed, queries->PushWith(change.with, &Below()));
    ASSIGN_OR_RETURN(BoundChange bound, binder(context, queries, change));
    RETURN_IF_ERROR(PlaceReturning(context, queries, &bound));
    queries->PopWith(pushed);
    return BoundQuery{std::move(bound.root), std::move(bound.names)};
  };
  context->traits.read_only = false;
  switch (statement.kind) {
    case ast::StatementKind::kInsert:
      return bind(ast::As<ast::InsertStatement>(statement), &BindInsert);
    case ast::StatementKind::kUpdate:
      return bind(ast::As<ast::UpdateStatement>(statement), &BindUpdate);
    case ast::StatementKind::kMerge:
      return bind(ast::As<ast::MergeStatement>(statement), &BindMerge);
    default:
      return bind(ast::As<ast::DeleteStatement>(statement), &BindDelete);
  }
}

bool Changes(const ast::CommonTableExpr& member) {
  return member.statement->kind != ast::StatementKind::kSelect;
}

struct Member {
  const ast::CommonTableExpr* definition = nullptr;
  bool recursive = false;
};

// The members in an order in which each refers to earlier ones only, or to itself.
SqlResult<std::vector<Member>> OrderOf(const ast::WithClause& with) {
  std::vector<Member> order;
  if (!with.recursive) {
    for (const ast::CommonTableExpr& member : with.ctes) order.push_back({&member, false});
    return order;
  }
  std::map<std::string_view, size_t> number_of;
  for (size_t i = 0; i < with.ctes.size(); ++i) number_of[with.ctes[i].name] = i;
  std::vector<std::vector<size_t>> readers(with.ctes.size());
  std::vector<size_t> missing(with.ctes.size(), 0);  // how many others it refers to, not yet placed
  std::vector<bool> recursive(with.ctes.size(), false);
  for (size_t i = 0; i < with.ctes.size(); ++i) {
    for (const std::string& name : TableNamesOf(*with.ctes[i].statement)) {
      const auto member = number_of.find(name);
      if (member == number_of.end()) continue;
      if (member->second == i) {
        recursive[i] = true;
      } else {
        readers[member->second].push_back(i);
        ++missing[i];
      }
    }
  }
  std::set<size_t> ready;
  for (size_t i = 0; i < missing.size(); ++i) {
    if (missing[i] == 0) ready.insert(i);
  }
  while (!ready.empty()) {
    const size_t next = *ready.begin();
    ready.erase(ready.begin());
    order.push_back({&with.ctes[next], recursive[next]});
    for (size_t reader : readers[next]) {
      if (--missing[reader] == 0) ready.insert(reader);
    }
  }
  if (order.size() == with.ctes.size()) return order;
  const auto circular = std::ranges::find_if(missing, [](size_t n) { return n > 0; });
  return errors::FeatureNotSupported("mutual recursion between WITH items is not implemented")
      .At(with.ctes[static_cast<size_t>(circular - missing.begin())].position);
}

}  // namespace

SqlResult<size_t> QueryBinder::PushWith(const std::optional<ast::WithClause>& with,
                                        const Scope* parent) {
  if (!with.has_value()) return 0;
  std::set<std::string_view> names;
  for (const ast::CommonTableExpr& definition : with->ctes) {
    if (Changes(definition) && parent != nullptr) {
      return errors::FeatureNotSupported(
                 "WITH clause containing a data-modifying statement must be at the top level")
          .At(definition.position);
    }
    if (names.insert(definition.name).second) continue;
    return errors::Make(sqlstate::kDuplicateAlias,
                        "WITH query name \"" + definition.name + "\" specified more than once")
        .At(definition.position);
  }
  ASSIGN_OR_RETURN(const std::vector<Member> members, OrderOf(*with));
  for (const Member& member : members) {
    Cte cte;
    cte.definition = member.definition;
    cte.parent = parent;
    cte.visible = ctes_.size();
    cte.recursive = member.recursive;
    RETURN_IF_ERROR(BindDefinition(&cte));
    ctes_.push_back(std::move(cte));
  }
  return names.size();
}

SqlResult<BoundQuery> QueryBinder::BindMember(const Cte& cte) {
  if (Changes(*cte.definition)) return BindChange(&context_, this, *cte.definition->statement);
  const auto& statement = ast::As<ast::SelectStatement>(*cte.definition->statement);
  return cte.recursive ? BindRecursive(cte, *statement.query)
                       : BindQuery(*statement.query, cte.parent == nullptr ? &Below() : cte.parent);
}

SqlStatus QueryBinder::BindDefinition(Cte* cte) {
  const ast::CommonTableExpr& definition = *cte->definition;
  if (!cte->recursive && (definition.search.has_value() || definition.cycle.has_value())) {
    return errors::SyntaxError("WITH query is not recursive", definition.position);
  }
  ASSIGN_OR_RETURN(BoundQuery query, BindMember(*cte));
  if (definition.columns.size() > query.names.size()) {
    return errors::Make(sqlstate::kInvalidColumnReference,
                        "WITH query \"" + definition.name + "\" has " +
                            std::to_string(query.names.size()) + " columns available but " +
                            std::to_string(definition.columns.size()) + " columns specified")
        .At(definition.position);
  }
  cte->names = std::move(query.names);
  std::copy(definition.columns.begin(), definition.columns.end(), cte->names.begin());
  // What changes from round to round of a recursive query is not kept either.
  const bool changes = Changes(definition);
  if (!changes && (!FreeColumns(*query.plan).empty() || ReadsWorkTable(*query.plan))) {
    if (TreeHeight(*query.plan) > kExpressionDepthMax) return errors::StatementTooComplex();
    // Its reference may be in a subquery that runs many times for each outer row.
    if (CallsVolatileFunction(*query.plan) && !ReadsWorkTable(*query.plan)) {
      query.plan = KeptForOuterRow(std::move(query.plan), definition.name);
    }
    cte->plan = std::move(query.plan);
    return {};
  }
  using Materialized = ast::CommonTableExpr::Materialized;
  LogicalCte shared;
  shared.name = definition.name;
  shared.columns = query.plan->columns;
  shared.changes = changes;
  shared.keep = changes || definition.materialized == Materialized::kAlways ||
                IsVolatile(*query.plan) || Locks(*query.plan);
  shared.plan = std::move(query.plan);
  cte->shared = context_.subplans.ctes.size();
  context_.subplans.ctes.push_back(std::move(shared));
  return {};
}

LogicalPtr QueryBinder::ScanCte(const Cte& cte, const std::string& alias) {
  auto scan = std::make_unique<LogicalCteScan>();
  scan->cte = *cte.shared;
  scan->alias = alias;
  const std::vector<ColumnId> source = context_.subplans.ctes[*cte.shared].columns;
  for (size_t i = 0; i < source.size(); ++i) {
    ColumnInfo info = context_.columns.Get(source[i]);
    info.name = cte.names[i];
    info.table = alias;
    scan->columns.push_back(context_.columns.Add(std::move(info)));
    KeepRowShape(&context_, *context_.columns.Ref(source[i]), scan->columns.back());
    scan->ordinals.push_back(static_cast<int>(i));
  }
  return scan;
}

SqlResult<LogicalPtr> QueryBinder::BindAgain(size_t index, int position) {
  if (++bound_again_ > kBoundAgainMax) return errors::StatementTooComplex();
  // It sees what was defined before it.
  const auto visible = static_cast<std::ptrdiff_t>(ctes_[index].visible);
  std::vector<Cte> hidden(std::make_move_iterator(ctes_.begin() + visible),
                          std::make_move_iterator(ctes_.end()));
  ctes_.resize(static_cast<size_t>(visible));
  const Cte& cte = hidden[0];
  SqlResult<BoundQuery> query = BindMember(cte);
  std::move(hidden.begin(), hidden.end(), std::back_inserter(ctes_));
  if (!query.has_value()) return std::move(query).error();
  // It is computed anew at each reference, which must not show.
  if (IsVolatile(*query->plan)) {
    return Unsupported("several references to a WITH query that calls volatile functions are",
                       position);
  }
  if (TreeHeight(*query->plan) > kExpressionDepthMax) return errors::StatementTooComplex();
  return std::move(query->plan);
}

SqlResult<BoundFrom> QueryBinder::BindCte(size_t index, const ast::Alias& alias, int position) {
  Cte& cte = ctes_[index];
  if (cte.recursion.has_value()) return BindReference(&cte, alias, position);
  const std::string name = alias.name.empty() ? cte.definition->name : alias.name;
  if (cte.shared.has_value() && context_.subplans.ctes[*cte.shared].changes && cte.names.empty()) {
    return errors::FeatureNotSupported("WITH query \"" + cte.definition->name +
                                       "\" does not have a RETURNING clause")
        .At(position);
  }
  BoundQuery query;
  query.names = cte.names;
  if (cte.shared.has_value()) {
    query.plan = ScanCte(cte, name);
  } else if (cte.plan != nullptr) {
    query.plan = std::move(cte.plan);
  } else {
    ASSIGN_OR_RETURN(query.plan, BindAgain(index, position));
  }
  return Derived(std::move(query), name, alias.columns, position);
}

}  // namespace steno::sql
