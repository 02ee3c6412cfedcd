// JOIN .. ON, USING, NATURAL.
#include <algorithm>
#include <utility>

#include "sql/binder/coerce.h"
#include "sql/binder/combine.h"
#include "sql/binder/expr/branch_guard.h"
#include "sql/binder/expr/declared_types.h"
#include "sql/binder/place_ctes.h"
#include "sql/binder/query/select_parts.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/stored/lookups.h"
#include "sql/binder/stored/query_log.h"
#include "sql/expr/host_calls.h"
#include "sql/expr/routine_calls.h"
#include "sql/types/text/current_rules.h"

namespace steno::sql {
namespace {

LogicalPtr JoinOf(JoinType type, LogicalPtr left, LogicalPtr right, ExprPtr condition) {
  auto join = std::make_unique<LogicalJoin>();
  join->type = type;
  join->condition = std::move(condition);
  join->columns = left->columns;
  join->columns.insert(join->columns.end(), right->columns.begin(), right->columns.end());
  join->inputs.push_back(std::move(left));
  join->inputs.push_back(std::move(right));
  return join;
}

SqlResult<LogicalPtr> MarkExplicit(SqlResult<LogicalPtr> joined) {
  if (joined.has_value() && (*joined)->kind == LogicalKind::kJoin) {
    As<LogicalJoin>(**joined).is_explicit = true;
  }
  return joined;
}

// Only a full join computes the merged column from both sides. In any other it has the collation of
// the side that it shows. Where texts sort by bytes, it keeps the meaning of release 0.5.
SqlResult<Type> TypeOfMerged(JoinType join, std::span<const Type, 2> sides) {
  ASSIGN_OR_RETURN(Type type, CommonType(sides, "JOIN/USING"));
  if (join == JoinType::kFull || !IsCollated(type.id) || !CurrentTextRules().sorts_by_language())
    return type;
  const auto is_converted = [&](Type side) { return Uncollated(side.id) != Uncollated(type.id); };
  const bool shows_right =
      join == JoinType::kRight ||
      (join == JoinType::kInner && is_converted(sides[0]) && !is_converted(sides[1]));
  type.id = WithCollation(type.id, RulesOfValues(sides[shows_right ? 1 : 0].id));
  return type;
}

// Adds the merged columns that are no side's own: those of a full join, which are computed from
// both sides, and those that change their type.
SqlResult<LogicalPtr> MergeSides(BindContext& context, JoinType type,
                                 const std::vector<MergedColumn>& merged, LogicalPtr input) {
  auto project = std::make_unique<LogicalProject>();
  for (ColumnId id : input->columns) {
    project->columns.push_back(id);
    project->exprs.push_back(context.columns.Ref(id));
  }
  for (const MergedColumn& m : merged) {
    if (m.merged == m.left || m.merged == m.right) continue;
    ExprList sides;
    for (ColumnId id : {m.left, m.right}) {
      const bool wanted = type == JoinType::kFull || (id == m.right) == (type == JoinType::kRight);
      if (!wanted) continue;
      ASSIGN_OR_RETURN(ExprPtr side, CoerceArgument(context, context.columns.Ref(id), m.type.id));
      sides.push_back(std::move(side));
    }
    auto coalesce = std::make_shared<Expr>();
    coalesce->kind = ExprKind::kCoalesce;
    coalesce->type = m.type;
    coalesce->args = std::move(sides);
    project->columns.push_back(m.merged);
    project->exprs.push_back(std::move(coalesce));
  }
  project->inputs.push_back(std::move(input));
  return LogicalPtr(std::move(project));
}

// The names of the columns that both sides of a NATURAL join have.
std::vector<std::string> CommonNames(const Scope& left, const Scope& right) {
  std::vector<std::string> names;
  for (const ScopeColumn& c : left.columns()) {
    if (c.bare && right.FindHere(c.name) != -1) names.push_back(c.name);
  }
  return names;
}

// An alias hides the tables inside the join.
SqlResult<Scope> ScopeOfAlias(const ast::Join& join, const Scope& inside) {
  const ast::Alias& alias = join.alias;
  Scope scope(inside.parent());
  scope.AddTable({.alias = alias.name});
  for (const ScopeColumn& c : inside.columns()) {
    if (!c.in_star) continue;
    const size_t at = scope.columns().size();
    const std::string& name = at < alias.columns.size() ? alias.columns[at] : c.name;
    scope.Add({.name = name, .table = alias.name, .id = c.id});
  }
  if (scope.columns().size() >= alias.columns.size()) return scope;
  return errors::Make(sqlstate::kInvalidColumnReference,
                      "join expression \"" + alias.name + "\" has " +
                          std::to_string(scope.columns().size()) + " columns available but " +
                          std::to_string(alias.columns.size()) + " columns specified");
}

// Gives a subquery a column that is never NULL, so that its whole row can be NULL where an outer
// join finds no match. Column pruning removes it if the row is not used.
void MarkPresence(BindContext& context, BoundFrom* side) {
  const std::vector<ScopeTable>& tables = side->scope.tables();
  if (tables.size() != 1 || tables[0].present >= 0 || tables[0].plain_value) return;
  if (side->plan->kind != LogicalKind::kProject) {
    auto project = std::make_unique<LogicalProject>();
    project->columns = side->plan->columns;
    for (const ColumnId id : project->columns) project->exprs.push_back(context.columns.Ref(id));
    project->inputs.push_back(std::move(side->plan));
    side->plan = std::move(project);
  }
  auto& project = As<LogicalProject>(*side->plan);
  project.exprs.push_back(MakeBool(true));
  project.columns.push_back(
      context.columns.Add({.name = "present", .table = {}, .type = Type{TypeId::kBool}}));
  side->scope.SetPresent(project.columns.back());
}

// Whether the projection of MarkPresence can go above `side` without preventing join reordering.
bool IsLeaf(const ast::TableRef& side) {
  return side.kind != ast::TableRefKind::kJoin;
}

JoinType TypeOf(ast::Join::Type type) {
  switch (type) {
    case ast::Join::Type::kLeft:
      return JoinType::kLeft;
    case ast::Join::Type::kRight:
      return JoinType::kRight;
    case ast::Join::Type::kFull:
      return JoinType::kFull;
    case ast::Join::Type::kInner:
    case ast::Join::Type::kCross:
      return JoinType::kInner;
  }
  return JoinType::kInner;
}

// Volatile conditions do not count: PostgreSQL may evaluate these again too.
bool ComputesVolatileValues(const LogicalNode& node) {
  bool found = false;
  if (node.kind != LogicalKind::kScan && node.kind != LogicalKind::kFilter &&
      node.kind != LogicalKind::kJoin) {
    ForEachColumnExpr(node,
                      [&](const ExprPtr& e) { found = found || AnyNode(*e, IsVolatileCall); });
  }
  return found || std::ranges::any_of(node.inputs, [](const LogicalPtr& input) {
           return ComputesVolatileValues(*input);
         });
}

// Makes `right` run once for all rows of `left`. The optimizer moves no condition into such a plan,
// so this copies the conjuncts that do not depend on `left`.
LogicalPtr KeptForJoin(LogicalPtr right, const LogicalNode& left, const ExprPtr& condition,
                       const Pending& pending) {
  const auto varies = [&](const Expr& e) {
    if (e.kind != ExprKind::kColumn) return IsVolatileCall(e);
    return std::ranges::count(left.columns, e.index) > 0 || pending.subqueries.contains(e.index);
  };
  ExprList own;
  SplitConjuncts(condition, &own);
  std::erase_if(own, [&](const ExprPtr& one) { return AnyNode(*one, varies); });
  if (!own.empty()) right = FilterOf(std::move(right), MakeAnd(std::move(own)));
  return KeptForOuterRow(std::move(right), "subquery");
}

// Whether a conjunct of `condition` calls a function that a join cannot wait for, and
// cannot become a filter of the side that may be missing. `kept` is the other side.
bool CallsRoutinesOver(const ExprPtr& condition, const LogicalNode& kept) {
  ExprList conjuncts;
  SplitConjuncts(condition, &conjuncts);
  return std::ranges::any_of(conjuncts, [&](const ExprPtr& one) {
    if (!CallsRoutines(*one) && !CallsHost(*one)) return false;
    std::set<int> used;
    CollectColumns(*one, &used);
    return VolatilityOf(*one) == Volatility::kVolatile ||
           std::ranges::any_of(kept.columns, [&](ColumnId id) { return used.contains(id); });
  });
}

}  // namespace

// A join whose right side refers to the left one is an Apply.
SqlResult<LogicalPtr> CombineSides(JoinType type, LogicalPtr left, LogicalPtr right,
                                   ExprPtr condition, int position) {
  const std::set<ColumnId> free = FreeColumns(*right);
  const bool lateral = std::any_of(left->columns.begin(), left->columns.end(),
                                   [&](ColumnId id) { return free.contains(id); });
  if (!lateral) return JoinOf(type, std::move(left), std::move(right), std::move(condition));
  if (type != JoinType::kInner && type != JoinType::kLeft) {
    return errors::Make(sqlstate::kInvalidColumnReference, "invalid reference to FROM-clause entry")
        .WithDetail("The combining JOIN type must be INNER or LEFT for a LATERAL reference.")
        .At(position);
  }
  auto apply = std::make_unique<LogicalApply>();
  apply->mode = type == JoinType::kInner ? ApplyNode::Mode::kInner : ApplyNode::Mode::kLeft;
  apply->condition = std::move(condition);
  apply->columns = left->columns;
  apply->columns.insert(apply->columns.end(), right->columns.begin(), right->columns.end());
  apply->inputs.push_back(std::move(left));
  apply->inputs.push_back(std::move(right));
  return LogicalPtr(std::move(apply));
}

SqlResult<BoundFrom> QueryBinder::BindJoin(const ast::Join& join, const Scope* outer,
                                           const Scope* lateral, bool nullable) {
  const JoinType type = TypeOf(join.type);
  const bool extends_left = type == JoinType::kRight || type == JoinType::kFull;
  const bool extends_right = type == JoinType::kLeft || type == JoinType::kFull;
  ASSIGN_OR_RETURN(BoundFrom left,
                   BindTableRef(*join.left, outer, lateral, nullable || extends_left));
  Scope inner(lateral);
  RETURN_IF_ERROR(inner.Append(left.scope));
  ASSIGN_OR_RETURN(BoundFrom right,
                   BindTableRef(*join.right, outer, &inner, nullable || extends_right));
  if (extends_left || (nullable && IsLeaf(*join.left))) MarkPresence(context_, &left);
  if (extends_right || (nullable && IsLeaf(*join.right))) MarkPresence(context_, &right);
  const std::vector<std::string> names =
      join.natural ? CommonNames(left.scope, right.scope) : join.using_columns;
  if (context_.log != nullptr) context_.log->merged[&join] = names;
  ExprPtr condition;
  std::vector<MergedColumn> merged;
  BoundFrom out;
  // Its condition sees the join and the queries around this one, but nothing before it in FROM.
  out.scope = Scope(outer);
  out.scope.set_unseen(lateral);
  if (!names.empty()) {
    RETURN_IF_ERROR(BindUsing(join, names, &left, &right, &condition, &merged));
    for (size_t i = 0; i < names.size(); ++i) {
      out.scope.Add({.name = names[i], .table = {}, .id = merged[i].merged});
      if (join.using_alias.empty()) continue;
      out.scope.Add({.name = names[i],
                     .table = join.using_alias,
                     .id = merged[i].merged,
                     .in_star = false,
                     .bare = false});
    }
    if (!join.using_alias.empty()) out.scope.AddTable({.alias = join.using_alias});
  }
  left.scope.SetJoined(extends_left);
  right.scope.SetJoined(extends_right);
  RETURN_IF_ERROR(out.scope.Append(left.scope));
  RETURN_IF_ERROR(out.scope.Append(right.scope));
  Pending pending;
  if (join.on != nullptr) {
    ExprBinder binder(&context_, &out.scope, this, &pending, {.construct = "JOIN conditions"});
    ASSIGN_OR_RETURN(condition, binder.BindBool(*join.on, "JOIN/ON"));
  }
  out.joins = std::max(left.joins, right.joins) + 1;
  // How high the sides are is looked at by the list that this stands in.
  RETURN_IF_ERROR(context_.limits.AddJoin(left.plan->columns.size() + right.plan->columns.size(),
                                          out.joins, out.joins));
  out.scope.set_unseen(nullptr);
  ASSIGN_OR_RETURN(out.plan, JoinSides(type, std::move(left.plan), std::move(right.plan),
                                       std::move(condition), &pending, join.position));
  const bool computed = std::any_of(merged.begin(), merged.end(), [](const MergedColumn& m) {
    return m.merged != m.left && m.merged != m.right;
  });
  if (computed) {
    ASSIGN_OR_RETURN(out.plan, MergeSides(context_, type, merged, std::move(out.plan)));
  }
  out.tables = std::move(left.tables);
  std::move(right.tables.begin(), right.tables.end(), std::back_inserter(out.tables));
  if (!join.alias.name.empty()) {
    ASSIGN_OR_RETURN(out.scope, ScopeOfAlias(join, out.scope));
    // These aliases go by position.
    for (size_t i = 0; i < join.alias.columns.size(); ++i)
      NoteColumnUse(context_, out.scope.columns()[i].id);
  }
  return out;
}

// A subquery in the condition of an outer join is answered below the join, for the rows of the side
// that it speaks of. Those that speak of both stay pending.
SqlStatus QueryBinder::AttachToSides(Pending* pending, const ExprPtr& condition, LogicalPtr* left,
                                     LogicalPtr* right) {
  for (LogicalPtr* side : {left, right}) {
    const LogicalPtr& other = side == left ? *right : *left;
    Pending of_side;
    for (auto it = pending->subqueries.begin(); it != pending->subqueries.end();) {
      const std::set<ColumnId> free = FreeColumns(*it->second.plan);
      const bool speaks_of_other =
          std::ranges::any_of(other->columns, [&](ColumnId id) { return free.contains(id); });
      const auto next = std::next(it);
      if (!speaks_of_other) of_side.subqueries.insert(pending->subqueries.extract(it));
      it = next;
    }
    RETURN_IF_ERROR(Attach(&of_side, side, {condition}));
  }
  return {};
}

SqlResult<LogicalPtr> QueryBinder::JoinSides(JoinType type, LogicalPtr left, LogicalPtr right,
                                             ExprPtr condition, Pending* pending, int position) {
  if (type != JoinType::kInner) {
    RETURN_IF_ERROR(AttachToSides(pending, condition, &left, &right));
  }
  const bool calls = (type == JoinType::kLeft || type == JoinType::kRight) &&
                     condition != nullptr &&
                     CallsRoutinesOver(condition, type == JoinType::kLeft ? *left : *right);
  if (pending->subqueries.empty() && !calls) {
    return MarkExplicit(
        CombineSides(type, std::move(left), std::move(right), std::move(condition), position));
  }
  if (type == JoinType::kFull) {
    return Unsupported("correlated subqueries over both sides in the condition of a full join are",
                       position);
  }
  const auto filter = [&](LogicalPtr plan) -> SqlResult<LogicalPtr> {
    RETURN_IF_ERROR(Attach(pending, &plan, {condition}));
    auto node = std::make_unique<LogicalFilter>();
    node->predicate = condition;
    node->columns = plan->columns;
    node->inputs.push_back(std::move(plan));
    return LogicalPtr(std::move(node));
  };
  if (type == JoinType::kInner) {
    ASSIGN_OR_RETURN(
        LogicalPtr joined,
        MarkExplicit(CombineSides(type, std::move(left), std::move(right), nullptr, position)));
    return filter(std::move(joined));
  }
  // As if the side that may be missing were LATERAL.
  if (type == JoinType::kRight) std::swap(left, right);
  if (ComputesVolatileValues(*right)) {
    right = KeptForJoin(std::move(right), *left, condition, *pending);
  }
  ASSIGN_OR_RETURN(right, filter(std::move(right)));
  return CombineSides(JoinType::kLeft, std::move(left), std::move(right), nullptr, position);
}

SqlStatus QueryBinder::BindUsing(const ast::Join& join, const std::vector<std::string>& names,
                                 BoundFrom* left, BoundFrom* right, ExprPtr* condition,
                                 std::vector<MergedColumn>* merged) {
  Pending pending;
  ExprBinder binder(&context_, nullptr, nullptr, &pending, {.construct = "JOIN/USING"});
  const StoredTextScope stored(&context_, join.is_stored);
  ExprList equalities;
  for (const std::string& name : names) {
    ColumnId sides[2];
    for (int i = 0; i < 2; ++i) {
      sides[i] = (i == 0 ? left : right)->scope.FindHere(name);
      if (sides[i] >= 0) continue;
      const std::string side = i == 0 ? "left" : "right";
      if (sides[i] == -1) {
        return errors::Make(sqlstate::kUndefinedColumn, "column \"" + name +
                                                            "\" specified in USING clause does not "
                                                            "exist in " +
                                                            side + " table");
      }
      return errors::Make(
          sqlstate::kAmbiguousColumn,
          "common column name \"" + name + "\" appears more than once in " + side + " table");
    }
    for (const ColumnId id : sides) {
      context_.reads.columns.push_back(id);
      NoteColumnUse(context_, id);
    }
    const Type types[2] = {context_.columns.Get(sides[0]).type,
                           context_.columns.Get(sides[1]).type};
    ASSIGN_OR_RETURN(const Type type, TypeOfMerged(TypeOf(join.type), types));
    ASSIGN_OR_RETURN(ExprPtr equal,
                     binder.MakeOperator("=", context_.columns.Ref(sides[0]),
                                         context_.columns.Ref(sides[1]), join.position));
    equalities.push_back(std::move(equal));
    // An inner join may show either side: the one that is not converted.
    const bool inner = TypeOf(join.type) == JoinType::kInner;
    const bool second = join.type == ast::Join::Type::kRight || (inner && types[0].id != type.id);
    ColumnId id = sides[second ? 1 : 0];
    const bool own = join.type != ast::Join::Type::kFull && types[second ? 1 : 0].id == type.id;
    const DeclaredType both = MergeDeclared(type, context_.columns.Get(sides[0]).declared(),
                                            context_.columns.Get(sides[1]).declared());
    if (!own) id = context_.columns.Add(ColumnOfType(name, both));
    merged->push_back({type, id, sides[0], sides[1]});
  }
  *condition = MakeAnd(std::move(equalities));
  // What was merged is found under its bare name once only.
  for (BoundFrom* side : {left, right}) {
    Scope hidden(side->scope.parent());
    for (const ScopeTable& table : side->scope.tables()) hidden.AddTable(table);
    for (ScopeColumn c : side->scope.columns()) {
      const bool shared = c.bare && std::find(names.begin(), names.end(), c.name) != names.end();
      if (shared) c.bare = c.in_star = false;
      // A column that an inner USING merged has no table to be reached through any more.
      if (!shared || !c.table.empty()) hidden.Add(std::move(c));
    }
    side->scope = std::move(hidden);
  }
  return {};
}

}  // namespace steno::sql
