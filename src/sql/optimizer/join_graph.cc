#include "sql/optimizer/join_graph.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "sql/expr/function.h"
#include "sql/optimizer/effects/effects.h"
#include "sql/optimizer/equalities.h"
#include "sql/optimizer/restrictions.h"

namespace steno::sql {
namespace {

using Set = JoinGraph::Set;

bool IsSteady(const ExprPtr& condition) {
  return condition == nullptr || VolatilityOf(*condition) != Volatility::kVolatile;
}

// Whether the joins of the tree below can be done in another order. Volatile conditions are asked
// for each pair of the sides that were written.
bool CanOpen(const LogicalNode& node, PlanMethods methods) {
  if (node.kind == LogicalKind::kFilter) {
    const ExprPtr& predicate = As<LogicalFilter>(node).predicate;
    return IsSteady(predicate) && !IsPreconditionOf(*predicate, node) &&
           CanOpen(*node.inputs[0], methods);
  }
  if (node.kind != LogicalKind::kJoin) return false;
  const auto& join = As<LogicalJoin>(node);
  if (join.is_explicit && methods.Discourages(PlanMethod::kJoinReordering)) return false;
  return join.type != JoinType::kFull && IsSteady(join.condition);
}

// The side whose rows an outer, semi or anti join goes through.
size_t KeptSide(const LogicalJoin& join) {
  return join.type == JoinType::kRight ? 1 : 0;
}

// The column of the relation that the condition compares with something else; null: it is no such
// comparison.
const Expr* ComparedColumn(const Expr& condition, const LogicalNode& relation) {
  if (AsEquality(condition) == nullptr) return nullptr;
  const auto is_own = [&](const Expr& e) {
    return e.kind == ExprKind::kColumn && std::ranges::count(relation.columns, e.index) > 0;
  };
  for (size_t side = 0; side < 2; ++side) {
    const ExprPtr& column = StripRelabels(condition.args[side]);
    if (is_own(*column) && !AnyNode(*condition.args[1 - side], is_own)) return column.get();
  }
  return nullptr;
}

class GraphMaker {
 public:
  GraphMaker(PlanMethods methods, Set distinct) : methods_(methods), distinct_(distinct) {}

  JoinGraph Make(const LogicalJoin& root) {
    if (CanOpen(root, methods_)) ChooseOpened(root);
    OpenJoin(root);
    SortConditions();
    return std::move(graph_);
  }

 private:
  // From the top, as many as there may be relations; what is below is ordered on its own.
  void ChooseOpened(const LogicalJoin& root) {
    std::deque<const LogicalNode*> next = {&root};
    for (size_t relations = 1; !next.empty() && relations < JoinGraph::kRelationsMax;) {
      const LogicalNode& node = *next.front();
      next.pop_front();
      if (!CanOpen(node, methods_)) continue;
      opened_.insert(&node);
      if (node.kind == LogicalKind::kFilter) {
        next.push_back(node.inputs[0].get());
        continue;
      }
      ++relations;
      const auto& join = As<LogicalJoin>(node);
      next.push_back(join.inputs[KeptSide(join)].get());
      if (join.type == JoinType::kInner) next.push_back(join.inputs[1].get());
    }
  }

  void Open(const LogicalNode& node) {
    if (!opened_.contains(&node)) return AddRelation(node);
    if (node.kind == LogicalKind::kJoin) return OpenJoin(As<LogicalJoin>(node));
    Open(*node.inputs[0]);
    SplitConjuncts(As<LogicalFilter>(node).predicate, &conditions_);
  }

  void OpenJoin(const LogicalJoin& join) {
    const size_t kept = KeptSide(join);
    Open(*join.inputs[kept]);
    if (join.type == JoinType::kInner) {
      Open(*join.inputs[1]);
      if (join.condition != nullptr) SplitConjuncts(join.condition, &conditions_);
      return;
    }
    JoinGraph::Relation added;
    added.type = join.type == JoinType::kRight ? JoinType::kLeft : join.type;
    if (join.condition != nullptr) SplitConjuncts(join.condition, &added.on);
    if ((distinct_ >> graph_.relations.size() & 1) != 0) return AddDistinct(join, added.on);
    for (const ExprPtr& e : added.on) added.needs |= RelationsOf(*e);
    // By no condition at all: what was written first will do.
    if (added.needs == 0) added.needs = 1;
    AddRelation(*join.inputs[1 - kept]);
    added.node = graph_.relations.back().node;
    graph_.relations.back() = std::move(added);
  }

  void AddDistinct(const LogicalJoin& join, const ExprList& on) {
    const LogicalNode& right = *join.inputs[1];
    std::vector<ColumnId> columns;
    for (const ExprPtr& e : on) columns.push_back(ComparedColumn(*e, right)->index);
    AddRelation(right);
    graph_.relations.back().distinct_by = std::move(columns);
    conditions_.insert(conditions_.end(), on.begin(), on.end());
  }

  void AddRelation(const LogicalNode& node) {
    for (ColumnId id : node.columns) relation_of_[id] = graph_.relations.size();
    graph_.relations.emplace_back().node = &node;
  }

  Set RelationsOf(const Expr& e) const {
    std::set<int> columns;
    CollectColumns(e, &columns);
    Set relations = 0;
    for (int id : columns) {
      const auto it = relation_of_.find(id);
      if (it != relation_of_.end()) relations |= Set{1} << it->second;
    }
    return relations;
  }

  // The relations that have to be joined before the condition can be asked.
  Set AskedOf(const ExprPtr& e) const { return IsSteady(e) ? RelationsOf(*e) : graph_.all(); }

  Set InnerRelations() const {
    Set inner = 0;
    for (size_t i = 0; i < graph_.relations.size(); ++i) {
      if (graph_.relations[i].type == JoinType::kInner) inner |= Set{1} << i;
    }
    return inner;
  }

  // Equalities of inner relations become classes; the rest stays as it is.
  void SortConditions() {
    const Set inner = InnerRelations();
    ExprList equalities;
    ExprList others;
    for (ExprPtr& e : conditions_) {
      const Set relations = RelationsOf(*e);
      const bool two = (relations & (relations - 1)) != 0;
      const bool equality =
          two && (relations & ~inner) == 0 && IsSteady(e) && AsEquality(*e) != nullptr;
      (equality ? equalities : others).push_back(std::move(e));
    }
    FindFixed();
    const auto no_value = [](const Expr&) { return false; };
    for (EqualTerms& terms : GroupEqualities(equalities, no_value)) {
      AddClass(std::move(terms), &equalities);
    }
    others.insert(others.end(), equalities.begin(), equalities.end());
    for (ExprPtr& e : others) {
      const Set relations = AskedOf(e);
      const bool two = (relations & (relations - 1)) != 0;
      if (two || (relations & ~inner) != 0) {
        graph_.conditions.push_back({std::move(e), relations});
        continue;
      }
      const size_t only = relations == 0 ? 0 : static_cast<size_t>(__builtin_ctzll(relations));
      graph_.relations[only].filters.push_back(std::move(e));
    }
  }

  // Notes which columns have a value that is known before the tables are read.
  void FindFixed() {
    ExprList equalities;
    for (const JoinGraph::Relation& relation : graph_.relations) {
      if (relation.type == JoinType::kInner) CollectEqualities(*relation.node, &equalities);
    }
    const auto is_value = [&](const Expr& e) { return RelationsOf(e) == 0; };
    for (const ExprPtr& e : equalities) {
      for (size_t side = 0; side < 2; ++side) {
        const ExprPtr& column = StripRelabels(e->args[side]);
        if (column->kind != ExprKind::kColumn || !is_value(*e->args[1 - side])) continue;
        values_.emplace(column->index, e->args[1 - side]);
      }
    }
  }

  // Takes the class's equalities out of the list, unless it cannot stand for them.
  void AddClass(EqualTerms terms, ExprList* equalities) {
    JoinGraph::EqualColumns out;
    for (EqualTerms::Column& column : terms.columns) {
      const size_t relation = relation_of_.at(column.id);
      // Two columns of one relation: that they are equal would have to be asked, too.
      if ((out.relations & (Set{1} << relation)) != 0) return;
      out.relations |= Set{1} << relation;
      out.members.push_back({relation, column.id, std::move(column.expr)});
    }
    const bool comparable = std::ranges::all_of(out.members, [&](const JoinGraph::Member& m) {
      const ExprPtr& first = out.members[0].expr;
      return MakeEquality(first, m.expr) != nullptr && SortAlike(first->type.id, m.expr->type.id) &&
             (out.members.size() == 2 || m.expr->type.id == first->type.id);
    });
    if (!comparable) return;
    const auto value = values_.find(out.members[0].column);
    out.fixed =
        value != values_.end() && std::ranges::all_of(out.members, [&](const JoinGraph::Member& m) {
          const auto other = values_.find(m.column);
          return other != values_.end() && Equal(*other->second, *value->second);
        });
    std::erase_if(*equalities, [&](const ExprPtr& e) {
      const ColumnId id = StripRelabels(e->args[0])->index;
      const bool mine = StripRelabels(e->args[0])->kind == ExprKind::kColumn &&
                        std::ranges::any_of(out.members, [&](const JoinGraph::Member& m) {
                          return m.column == id;
                        });
      const bool plain = StripRelabels(e->args[1])->kind == ExprKind::kColumn;
      if (mine && plain) out.written.push_back(e);
      return mine && plain;
    });
    graph_.equal.push_back(std::move(out));
  }

  const PlanMethods methods_;
  const Set distinct_;
  JoinGraph graph_;
  std::set<const LogicalNode*> opened_;
  std::map<ColumnId, size_t> relation_of_;
  std::map<ColumnId, ExprPtr> values_;
  ExprList conditions_;  // of inner joins
};

// The columns of a class are equal within either side: one comparison makes them all so.
ExprPtr ComparisonOf(const JoinGraph::EqualColumns& equal, Set left, Set right) {
  const auto relation_of = [&](const ExprPtr& e) {
    const ColumnId id = StripRelabels(e)->index;
    const auto it = std::ranges::find(equal.members, id, &JoinGraph::Member::column);
    return Set{1} << it->relation;
  };
  for (const ExprPtr& e : equal.written) {
    const Set a = relation_of(e->args[0]);
    const Set b = relation_of(e->args[1]);
    if (((a & left) != 0 && (b & right) != 0) || ((a & right) != 0 && (b & left) != 0)) return e;
  }
  const auto in = [&](Set side) {
    return std::ranges::find_if(equal.members, [&](const JoinGraph::Member& m) {
      return ((Set{1} << m.relation) & side) != 0;
    });
  };
  return MakeEquality(in(left)->expr, in(right)->expr);
}

}  // namespace

JoinGraph MakeJoinGraph(const LogicalJoin& root, PlanMethods methods, Set distinct) {
  return GraphMaker(methods, distinct).Make(root);
}

bool CanBeDistinct(const JoinGraph::Relation& relation) {
  return relation.type == JoinType::kSemi && !relation.on.empty() &&
         std::ranges::all_of(relation.on, [&](const ExprPtr& e) {
           return ComparedColumn(*e, *relation.node) != nullptr;
         });
}

ExprList JoinGraph::Between(Set left, Set right) const {
  ExprList out;
  for (const EqualColumns& e : equal) {
    const bool both = (e.relations & left) != 0 && (e.relations & right) != 0;
    if (both && !e.fixed) out.push_back(ComparisonOf(e, left, right));
  }
  for (const Condition& c : conditions) {
    const bool here = (c.relations & ~(left | right)) == 0 && (c.relations & ~left) != 0 &&
                      (c.relations & ~right) != 0;
    if (here) out.push_back(c.expr);
  }
  return out;
}

ExprList JoinGraph::AskedAfter(Set before, Set added) const {
  ExprList out;
  for (const Condition& c : conditions) {
    const bool here = (c.relations & ~(before | added)) == 0 && (c.relations & ~before) != 0;
    if (here) out.push_back(c.expr);
  }
  return out;
}

}  // namespace steno::sql
