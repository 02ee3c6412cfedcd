// WITH RECURSIVE: a first term, UNION [ALL], and a second one that refers to the whole. What the
// reference reads is a work table: the rows that the last round gave (exec/recursive_union.cc).
#include <algorithm>
#include <optional>
#include <utility>

#include "sql/binder/query/match_columns.h"
#include "sql/binder/query/search_cycle.h"
#include "sql/binder/query_binder.h"
#include "sql/binder/result_name.h"
#include "sql/binder/stored/query_log.h"
#include "sql/types/text/collation.h"

namespace steno::sql {
namespace {

SqlError RecursionError(std::string message, int position) {
  return errors::Make(sqlstate::kInvalidRecursion, std::move(message)).At(position);
}

// The part of its input number `i` that a node takes no single row of as it comes: there no
// recursive reference may stand. Null: it may.
const char* ClosedPart(const LogicalNode& node, size_t i) {
  constexpr const char* kOuterJoin = "an outer join";
  switch (node.kind) {
    case LogicalKind::kJoin: {
      const JoinType type = As<LogicalJoin>(node).type;
      const bool nullable = type == JoinType::kFull || (type == JoinType::kLeft && i == 1) ||
                            (type == JoinType::kRight && i == 0);
      return nullable ? kOuterJoin : nullptr;
    }
    case LogicalKind::kApply: {
      const ApplyNode::Mode mode = As<LogicalApply>(node).mode;
      if (i == 0 || mode == ApplyNode::Mode::kInner) return nullptr;
      return mode == ApplyNode::Mode::kLeft ? kOuterJoin : "a subquery";
    }
    case LogicalKind::kSetOp: {
      const auto& operation = As<LogicalSetOp>(node);
      if (operation.op == SetOpNode::Op::kIntersect && operation.all) return "INTERSECT";
      const bool closed = operation.op == SetOpNode::Op::kExcept && (operation.all || i == 1);
      return closed ? "EXCEPT" : nullptr;
    }
    default:
      return nullptr;
  }
}

// Whether the tree reads the work table. `*within`: in which part of it that may not stand.
bool FindReference(const LogicalNode& node, int work_table, const char** within) {
  if (node.kind == LogicalKind::kWorkTableScan) {
    return As<LogicalWorkTableScan>(node).work_table == work_table;
  }
  for (size_t i = 0; i < node.inputs.size(); ++i) {
    if (!FindReference(*node.inputs[i], work_table, within)) continue;
    if (const char* closed = ClosedPart(node, i)) *within = closed;
    return true;
  }
  return false;
}

// Clauses behind a UNION that would apply to all rounds together.
SqlStatus CheckClauses(const ast::Query& query) {
  const char* clause = nullptr;
  int position = 0;
  if (!query.order_by.empty()) {
    clause = "ORDER BY";
    position = StartOf(*query.order_by[0].expr);
  } else if (query.offset != nullptr) {
    clause = "OFFSET";
    position = StartOf(*query.offset);
  } else if (query.limit != nullptr) {
    clause = "LIMIT";
    position = StartOf(*query.limit);
  } else if (!query.locking.empty()) {
    clause = "FOR UPDATE/SHARE";
    position = query.locking[0].position;
  }
  if (clause == nullptr) return {};
  return errors::FeatureNotSupported(std::string(clause) +
                                     " in a recursive query is not implemented")
      .At(position);
}

// With SEARCH or CYCLE, the rows of each round differ in the added columns, so UNION does not end
// the recursion. A member of WITH in the second term that hides the recursive query's name would
// seem to lack those columns.
SqlStatus CheckNameNotHidden(const ast::CommonTableExpr& definition, const ast::QueryBody& second) {
  if (!definition.search.has_value() && !definition.cycle.has_value()) return {};
  if (second.kind != ast::QueryBodyKind::kNested) return {};
  const std::optional<ast::WithClause>& with = ast::As<ast::NestedQuery>(second).query->with;
  if (!with.has_value() ||
      std::ranges::count(with->ctes, definition.name, &ast::CommonTableExpr::name) == 0)
    return {};
  return errors::FeatureNotSupported(
      "with a SEARCH or CYCLE clause, the recursive reference to WITH query \"" + definition.name +
      "\" must be at the top level of its right-hand SELECT");
}

// Returns whether a column of the first term becomes a record, or an array of records, because the
// second term has rows of another type.
bool MakesRecords(const std::vector<Type>& first, const std::vector<Type>& shared) {
  for (size_t i = 0; i < shared.size(); ++i) {
    const TypeId type = shared[i].id;
    if (type != first[i].id && (type == TypeId::kRecord || type == TypeId::kRecordArray))
      return true;
  }
  return false;
}

// Only some values under "C" have its rules in their type: see ApplyDeclaredRules.
bool OnlyAddsC(TypeId first, TypeId shared) {
  return CollationOf(shared) == kCCollation && Uncollated(shared) == first;
}

// The type for column `i` of the first term. The second one's values need not have its domain.
DeclaredType WithCollationOfTerm(Type type, const BindContext& context, const LogicalNode& first,
                                 size_t i) {
  if (i >= first.columns.size()) return {type};
  return {.base = type, .collation = context.columns.Get(first.columns[i]).collation};
}

}  // namespace

SqlResult<BoundQuery> QueryBinder::BindRecursive(const Cte& cte, const ast::Query& query) {
  const ast::CommonTableExpr& definition = *cte.definition;
  const auto* terms = query.body->kind == ast::QueryBodyKind::kSetOperation
                          ? &ast::As<ast::SetOperation>(*query.body)
                          : nullptr;
  if (terms == nullptr || terms->op != ast::SetOperation::Op::kUnion) {
    return RecursionError("recursive query \"" + definition.name +
                              "\" does not have the form non-recursive-term UNION [ALL] "
                              "recursive-term",
                          definition.position);
  }
  RETURN_IF_ERROR(CheckClauses(query));
  RETURN_IF_ERROR(CheckNameNotHidden(definition, *terms->right));
  const size_t self = ctes_.size();
  Cte open;
  open.definition = &definition;
  open.parent = cte.parent;
  open.visible = self;
  open.recursion = Recursion{.work_table = context_.subplans.work_tables++};
  ctes_.push_back(std::move(open));
  ASSIGN_OR_RETURN(const size_t pushed, PushWith(query.with, cte.parent));
  ASSIGN_OR_RETURN(BoundQuery first, BindBody(*terms->left, cte.parent, Options()));
  ASSIGN_OR_RETURN(BoundQuery bound, BindTerms(self, *terms, std::move(first)));
  PopWith(pushed + 1);
  return bound;
}

SqlResult<BoundQuery> QueryBinder::BindTerms(size_t self, const ast::SetOperation& terms,
                                             BoundQuery first) {
  const Scope* parent = ctes_[self].parent;
  const ast::CommonTableExpr& definition = *ctes_[self].definition;
  // The second term has no say in the first one's types, except that rows may become records.
  std::vector<Type> types;
  for (ColumnId id : first.plan->columns) types.push_back(context_.columns.Get(id).type);
  ctes_[self].names = first.names;
  for (size_t i = 0; i < definition.columns.size() && i < first.names.size(); ++i) {
    ctes_[self].names[i] = definition.columns[i];
  }
  const std::vector<std::string> names = ctes_[self].names;
  ASSIGN_OR_RETURN(const std::vector<WayColumn> way,
                   WayColumnsOf(&context_, definition, names, *first.plan));
  for (const WayColumn& column : way) {
    types.push_back(column.first->type);
    first.names.push_back(column.name);
    ctes_[self].names.push_back(column.name);
  }
  ctes_[self].recursion->types = types;
  ctes_[self].recursion->way_columns = way.size();
  ctes_[self].plan = std::move(first.plan);  // for the collations of the reference
  ASSIGN_OR_RETURN(BoundQuery second,
                   BindBody(*terms.right, parent, {.resolve_unknown = !LeavesOpen(*terms.right)}));
  first.plan = std::move(ctes_[self].plan);
  const Recursion recursion = *ctes_[self].recursion;
  const char* within = nullptr;
  if (!FindReference(*second.plan, recursion.work_table, &within)) within = "a subquery";
  if (within != nullptr) {
    return RecursionError(
        "recursive reference to query \"" + definition.name + "\" must not appear within " + within,
        recursion.reference);
  }
  ASSIGN_OR_RETURN(const std::vector<Type> shared,
                   MatchColumns(&context_, terms, &first.plan, &second.plan));
  if (MakesRecords(types, shared)) {
    // MatchColumns has converted the first term, so the work table now gets records.
    if (++bound_again_ > kBoundAgainMax) return errors::StatementTooComplex();
    ctes_[self].recursion->reference = 0;
    first.names.resize(names.size());
    return BindTerms(self, terms, std::move(first));
  }
  if (context_.log != nullptr) context_.log->types[terms.right.get()] = shared;
  if (!way.empty()) {
    RETURN_IF_ERROR(AddWayColumns(&context_, definition, names, way, recursion.work_table,
                                  &first.plan, &second.plan));
  }
  auto node = std::make_unique<LogicalRecursiveUnion>();
  node->all = terms.all;
  node->work_table = recursion.work_table;
  for (size_t i = 0; i < types.size(); ++i) {
    if (i < shared.size() && OnlyAddsC(types[i].id, shared[i].id)) types[i].id = shared[i].id;
    if (i < shared.size() && shared[i].id != types[i].id) {
      return errors::DatatypeMismatch("recursive query \"" + definition.name + "\" column " +
                                      std::to_string(i + 1) + " has type " + FormatType(types[i]) +
                                      " in non-recursive term but type " + FormatType(shared[i]) +
                                      " overall")
          .WithHint("Cast the output of the non-recursive term to the correct type.")
          .At(terms.left->position);
    }
    const DeclaredType type = WithCollationOfTerm(types[i], context_, *first.plan, i);
    node->columns.push_back(context_.columns.Add(ColumnOfType(first.names[i], type)));
  }
  node->inputs.push_back(std::move(first.plan));
  node->inputs.push_back(std::move(second.plan));
  return BoundQuery{std::move(node), std::move(first.names)};
}

SqlResult<BoundFrom> QueryBinder::BindReference(Cte* cte, const ast::Alias& alias, int position) {
  Recursion& recursion = *cte->recursion;
  const bool early = !recursion.types.has_value();
  if (early || recursion.reference != 0) {
    return RecursionError("recursive reference to query \"" + cte->definition->name +
                              "\" must not appear " +
                              (early ? "within its non-recursive term" : "more than once"),
                          position);
  }
  recursion.reference = position;
  auto scan = std::make_unique<LogicalWorkTableScan>();
  scan->work_table = recursion.work_table;
  scan->alias = alias.name.empty() ? cte->definition->name : alias.name;
  for (size_t i = 0; i < recursion.types->size(); ++i) {
    const DeclaredType type = WithCollationOfTerm((*recursion.types)[i], context_, *cte->plan, i);
    scan->columns.push_back(context_.columns.Add(ColumnOfType(cte->names[i], type, scan->alias)));
    scan->ordinals.push_back(static_cast<int>(i));
  }
  const std::string name = scan->alias;
  ASSIGN_OR_RETURN(BoundFrom out,
                   Derived(BoundQuery{std::move(scan), cte->names}, name, alias.columns, position));
  out.scope.SetRecursive();
  out.scope.HideLast(recursion.way_columns);
  return out;
}

}  // namespace steno::sql
