#include "sql/optimizer/join_search.h"

#include <algorithm>
#include <limits>
#include <tuple>
#include <utility>

#include "sql/optimizer/cost.h"
#include "sql/optimizer/restrictions.h"

namespace steno::sql {
namespace {

using Set = JoinGraph::Set;

constexpr double kNever = std::numeric_limits<double>::infinity();

bool IsOne(Set set) {
  return (set & (set - 1)) == 0;
}
size_t FirstOf(Set set) {
  return static_cast<size_t>(__builtin_ctzll(set));
}

// One part of the graph, joined already.
struct Part {
  Set relations = 0;
  double rows = 0;
  double cost = kNever;
  int discouraged = std::numeric_limits<int>::max();

  Rank rank() const { return {discouraged, cost}; }
};

class Search {
 public:
  explicit Search(const JoinProblem& problem)
      : problem_(problem), graph_(*problem.graph), neighbours_(graph_.relations.size()) {
    FindNeighbours();
    FindIslands();
  }

  JoinTreePtr Run() {
    JoinTreePtr tree = graph_.relations.size() <= kExactMax ? RunExact() : RunGreedy();
    return tree == nullptr ? AsWritten() : tree;
  }

  JoinTreePtr RunPipeline(size_t first, double part) {
    JoinTreePtr tree = Leaf(first);
    while (tree->relations != graph_.all()) {
      JoinTreePtr best;
      Rank best_rank = Part().rank();
      const auto consider = [&](const JoinTreePtr& right, JoinMethod method) {
        JoinTreePtr made = Continued(tree, right, method);
        const double cost = (made->cost - made->fixed_cost) * part + made->fixed_cost;
        const Rank rank{made->discouraged, cost};
        if (rank >= best_rank) return;
        best = std::move(made);
        best_rank = rank;
      };
      for (size_t i = 0; i < graph_.relations.size(); ++i) {
        const Set bit = Set{1} << i;
        if ((tree->relations & bit) != 0 || !CanJoin(tree->relations, bit)) continue;
        if (LookUp(i, tree->relations).has_value()) consider(Leaf(i), JoinMethod::kLookup);
        if (CanHash(tree->relations, bit)) consider(Leaf(i), JoinMethod::kHash);
      }
      if (best == nullptr) return nullptr;
      tree = std::move(best);
    }
    return tree;
  }

 private:
  struct Join {
    Part part;
    JoinMethod method = JoinMethod::kLoop;
  };

  // --- What connects what ---

  void Connect(Set set) {
    for (Set rest = set; rest != 0; rest &= rest - 1) neighbours_[FirstOf(rest)] |= set;
  }
  void FindNeighbours() {
    for (const JoinGraph::EqualColumns& e : graph_.equal) Connect(e.relations);
    for (const JoinGraph::Condition& c : graph_.conditions) Connect(c.relations);
    for (size_t i = 0; i < graph_.relations.size(); ++i) {
      Connect(graph_.relations[i].needs | (Set{1} << i));
    }
  }
  void FindIslands() {
    for (Set rest = graph_.all(); rest != 0;) {
      Set island = rest & -rest;
      for (Set before = 0; before != island;) {
        before = island;
        island |= NeighboursOf(before);
      }
      islands_.push_back(island);
      rest &= ~island;
    }
  }
  Set NeighboursOf(Set set) const {
    Set out = 0;
    for (; set != 0; set &= set - 1) out |= neighbours_[FirstOf(set)];
    return out;
  }
  bool IsOuter(Set set) const {
    return IsOne(set) && graph_.relations[FirstOf(set)].type != JoinType::kInner;
  }
  // Nothing that is not there yet could connect them.
  bool IsWhole(Set set) const {
    return std::ranges::all_of(islands_, [&](Set i) { return (i & set) == 0 || (i & ~set) == 0; });
  }
  bool CanJoin(Set left, Set right) const {
    if (IsOuter(left)) return false;
    if (IsOuter(right)) return (graph_.relations[FirstOf(right)].needs & ~left) == 0;
    return (NeighboursOf(left) & right) != 0 || (IsWhole(left) && IsWhole(right));
  }

  // --- Estimates ---

  static Part PartOf(const JoinTree& tree) {
    return {tree.relations, tree.rows, tree.cost, tree.discouraged};
  }

  const std::optional<JoinProblem::Lookup>& LookUp(size_t relation, Set from) const {
    return problem_.lookup(relation, from & neighbours_[relation]);
  }

  double DistinctIn(size_t equal, const Part& part) const {
    const std::vector<JoinGraph::Member>& members = graph_.equal[equal].members;
    double least = kNever;
    for (size_t i = 0; i < members.size(); ++i) {
      if (((Set{1} << members[i].relation) & part.relations) == 0) continue;
      least = std::min(least, problem_.distinct[equal][i]);
    }
    return std::max(least, 1.0);
  }

  double RowsOfInner(const Part& left, const Part& right) {
    double rows = left.rows * right.rows;
    for (size_t i = 0; i < graph_.equal.size(); ++i) {
      const JoinGraph::EqualColumns& e = graph_.equal[i];
      const bool both = (e.relations & left.relations) != 0 && (e.relations & right.relations) != 0;
      if (both && !e.fixed) rows /= std::max(DistinctIn(i, left), DistinctIn(i, right));
    }
    for (const JoinGraph::Condition& c : graph_.conditions) {
      const bool here = (c.relations & ~(left.relations | right.relations)) == 0 &&
                        (c.relations & ~left.relations) != 0 &&
                        (c.relations & ~right.relations) != 0;
      if (here) rows *= kOtherPart;
    }
    // A unique key gives one row at most, however the estimates of its columns multiply.
    const auto bound = [&](const Part& a, const Part& b) {
      if (!IsOne(b.relations)) return;
      const auto& lookup = LookUp(FirstOf(b.relations), a.relations);
      if (lookup.has_value() && lookup->unique) rows = std::min(rows, a.rows);
    };
    bound(left, right);
    bound(right, left);
    return std::max(rows, 1.0);
  }

  double RowsOf(const Part& left, const Part& right) {
    if (!IsOuter(right.relations)) return RowsOfInner(left, right);
    const size_t relation = FirstOf(right.relations);
    const double matches = problem_.relations[relation].matches;
    switch (graph_.relations[relation].type) {
      case JoinType::kSemi:
        return std::max(left.rows * std::min(matches, kSemiPart), 1.0);
      case JoinType::kAnti:
        return std::max(left.rows * (1 - std::min(matches, kSemiPart)), 1.0);
      case JoinType::kFull:
        return left.rows * std::max(matches, 1.0) + right.rows;
      default:
        return left.rows * std::max(matches, 1.0);
    }
  }

  // Whether some equality has a side in each.
  bool CanHash(Set left, Set right) const {
    if (!problem_.hash_joins) return false;
    if (IsOuter(right)) return !graph_.relations[FirstOf(right)].on.empty();
    const auto connects = [&](Set s) { return (s & left) != 0 && (s & right) != 0; };
    return std::ranges::any_of(graph_.equal,
                               [&](const JoinGraph::EqualColumns& e) {
                                 return !e.fixed && connects(e.relations);
                               }) ||
           std::ranges::any_of(graph_.conditions, [&](const JoinGraph::Condition& c) {
             return connects(c.relations) && c.expr->kind == ExprKind::kFunction &&
                    AsEquality(*c.expr) != nullptr;
           });
  }

  // Few rows are in a hash table as soon.
  bool CanMerge(const Part& left, const Part& right) const {
    constexpr double kRowsMin = 10'000;
    const bool is_worthwhile =
        left.rows + right.rows >= kRowsMin || problem_.methods.Discourages(PlanMethod::kHashJoin);
    return problem_.merge && IsOne(left.relations) && IsOne(right.relations) && is_worthwhile &&
           problem_.merge(FirstOf(left.relations), FirstOf(right.relations)).has_value();
  }

  Join Estimate(const Part& left, const Part& right, JoinMethod method) {
    Join out{.part = {left.relations | right.relations, RowsOf(left, right), 0}, .method = method};
    double cost = left.cost + out.part.rows * kRowCost;
    switch (method) {
      case JoinMethod::kLookup:
        cost += left.rows * LookUp(FirstOf(right.relations), left.relations)->cost;
        break;
      case JoinMethod::kHash:
        cost += right.cost + (left.rows + right.rows) * kHashCost;
        break;
      case JoinMethod::kMerge:
        cost += problem_.merge(FirstOf(left.relations), FirstOf(right.relations))->cost -
                left.cost + (left.rows + right.rows) * kMergeCost;
        break;
      case JoinMethod::kLoop:
        cost += right.cost + left.rows * right.rows * kPairCost;
        break;
    }
    out.part.cost = cost;
    out.part.discouraged = PenaltyOf(left, right, method);
    return out;
  }

  // Includes the penalties of the two sides, as the method reads them.
  int PenaltyOf(const Part& left, const Part& right, JoinMethod method) const {
    const PlanMethods methods = problem_.methods;
    if (method == JoinMethod::kLookup) {
      return left.discouraged + methods.Penalty(PlanMethod::kNestedLoop) +
             LookUp(FirstOf(right.relations), left.relations)->discouraged;
    }
    if (method == JoinMethod::kMerge) {
      return methods.Penalty(PlanMethod::kMergeJoin) +
             problem_.merge(FirstOf(left.relations), FirstOf(right.relations))->discouraged;
    }
    const bool hashes = method == JoinMethod::kHash;
    return left.discouraged + right.discouraged +
           methods.Penalty(hashes ? PlanMethod::kHashJoin : PlanMethod::kNestedLoop);
  }

  bool HasOneRow(Set set) const { return IsOne(set) && problem_.relations[FirstOf(set)].one_row; }

  // REQUIRES: CanJoin(left, right).
  Join Cheapest(const Part& left, const Part& right) {
    // There may be many more rows than estimated. A hash table bears that, and costs little more
    // for a few.
    const bool may_loop = !CanHash(left.relations, right.relations) || HasOneRow(left.relations) ||
                          HasOneRow(right.relations) ||
                          problem_.methods.Penalty(PlanMethod::kHashJoin) >
                              problem_.methods.Penalty(PlanMethod::kNestedLoop);
    Join best = Estimate(left, right, may_loop ? JoinMethod::kLoop : JoinMethod::kHash);
    const auto try_method = [&](JoinMethod method) {
      const Join join = Estimate(left, right, method);
      if (join.part.rank() < best.part.rank()) best = join;
    };
    if (CanHash(left.relations, right.relations)) {
      try_method(JoinMethod::kHash);
      if (CanMerge(left, right)) try_method(JoinMethod::kMerge);
    }
    const bool looks_up =
        IsOne(right.relations) && LookUp(FirstOf(right.relations), left.relations).has_value();
    if (looks_up) try_method(JoinMethod::kLookup);
    return best;
  }

  // --- Trees ---

  JoinTreePtr Leaf(size_t relation) const {
    auto leaf = std::make_shared<JoinTree>();
    leaf->relations = Set{1} << relation;
    leaf->relation = static_cast<int>(relation);
    leaf->rows = std::max(problem_.relations[relation].rows, 1.0);
    leaf->cost = problem_.relations[relation].cost;
    leaf->discouraged = problem_.relations[relation].discouraged;
    return leaf;
  }

  // One relation more of a pipeline.
  JoinTreePtr Continued(const JoinTreePtr& left, const JoinTreePtr& right, JoinMethod method) {
    const Join join = Estimate(PartOf(*left), PartOf(*right), method);
    std::shared_ptr<JoinTree> tree = Made(left, right, join);
    tree->in_order = true;
    tree->fixed_cost = left->fixed_cost;
    if (method == JoinMethod::kHash) tree->fixed_cost += right->cost + right->rows * kHashCost;
    return tree;
  }

  static std::shared_ptr<JoinTree> Made(JoinTreePtr left, JoinTreePtr right, const Join& join) {
    auto tree = std::make_shared<JoinTree>();
    tree->relations = join.part.relations;
    tree->method = join.method;
    tree->left = std::move(left);
    tree->right = std::move(right);
    tree->rows = join.part.rows;
    tree->cost = join.part.cost;
    tree->discouraged = join.part.discouraged;
    return tree;
  }

  // One relation after the other: that is always a way.
  JoinTreePtr AsWritten() {
    JoinTreePtr tree = Leaf(0);
    for (size_t i = 1; i < graph_.relations.size(); ++i) {
      const JoinTreePtr next = Leaf(i);
      tree = Made(tree, next, Cheapest(PartOf(*tree), PartOf(*next)));
    }
    return tree;
  }

  struct Best {
    Join join;
    Set left = 0;
  };

  JoinTreePtr RunExact() {
    std::vector<Best> best(graph_.all() + 1);
    for (size_t i = 0; i < graph_.relations.size(); ++i) {
      best[Set{1} << i].join.part = PartOf(*Leaf(i));
    }
    // Parts have smaller numbers than what they are in.
    for (Set set = 1; set <= graph_.all(); ++set) {
      if (IsOne(set)) continue;
      Best& out = best[set];
      double rows = kNever;
      for (Set left = (set - 1) & set; left != 0; left = (left - 1) & set) {
        const Part& a = best[left].join.part;
        const Part& b = best[set & ~left].join.part;
        if (a.cost == kNever || b.cost == kNever || !CanJoin(left, set & ~left)) continue;
        const Join join = Cheapest(a, b);
        rows = std::min(rows, join.part.rows);
        // Where costs are equal, the order as written, which comes last here.
        if (join.part.rank() <= out.join.part.rank()) out = {join, left};
      }
      // The same rows whichever way they are made.
      out.join.part.rows = rows;
    }
    return best.back().left == 0 ? nullptr : Extract(best, graph_.all());
  }

  JoinTreePtr Extract(const std::vector<Best>& best, Set set) const {
    if (IsOne(set)) return Leaf(FirstOf(set));
    const Best& b = best[set];
    return Made(Extract(best, b.left), Extract(best, set & ~b.left), b.join);
  }

  JoinTreePtr RunGreedy() {
    std::vector<JoinTreePtr> parts;
    for (size_t i = 0; i < graph_.relations.size(); ++i) parts.push_back(Leaf(i));
    // joins[i][j]: what joining part i with part j comes to; none: they cannot be joined yet.
    std::vector<std::vector<std::optional<Join>>> joins(
        parts.size(), std::vector<std::optional<Join>>(parts.size()));
    const auto look = [&](size_t i, size_t j) {
      joins[i][j].reset();
      if (i == j || !CanJoin(parts[i]->relations, parts[j]->relations)) return;
      joins[i][j] = Cheapest(PartOf(*parts[i]), PartOf(*parts[j]));
    };
    for (size_t i = 0; i < parts.size(); ++i) {
      for (size_t j = 0; j < parts.size(); ++j) look(i, j);
    }
    for (size_t left = parts.size(); left > 1; --left) {
      size_t a = 0;
      size_t b = 0;
      for (size_t i = 0; i < parts.size(); ++i) {
        for (size_t j = 0; j < parts.size(); ++j) {
          if (parts[i] == nullptr || parts[j] == nullptr || !joins[i][j].has_value()) continue;
          const auto rank = [&](size_t x, size_t y) {
            const Part& joined = joins[x][y]->part;
            const int added = joined.discouraged - parts[x]->discouraged - parts[y]->discouraged;
            return std::tuple(added, joined.rows, joined.cost);
          };
          if (a == b || rank(i, j) < rank(a, b)) {
            a = i;
            b = j;
          }
        }
      }
      if (a == b) return nullptr;
      parts[a] = Made(parts[a], parts[b], *joins[a][b]);
      parts[b] = nullptr;
      for (size_t i = 0; i < parts.size(); ++i) {
        if (parts[i] == nullptr) continue;
        look(a, i);
        look(i, a);
      }
    }
    return *std::ranges::find_if(parts, [](const JoinTreePtr& p) { return p != nullptr; });
  }

  const JoinProblem& problem_;
  const JoinGraph& graph_;
  std::vector<Set> neighbours_;  // each with itself
  std::vector<Set> islands_;     // parts that nothing connects
};

}  // namespace

JoinTreePtr FindJoinTree(const JoinProblem& problem) {
  return Search(problem).Run();
}

JoinTreePtr FindPipeline(const JoinProblem& problem, size_t first, double part) {
  return Search(problem).RunPipeline(first, part);
}

}  // namespace steno::sql
