// JoinGraph: the relations of a tree of joins and what connects them, whatever the order in which
// they were written. Pure.
//
//   a JOIN b ON a.x = b.x              relations    a, b, c, and d as a left join that needs b
//     JOIN c ON c.x = b.x AND c.y > a.y  equal      {a.x, b.x, c.x}: a joins c by it as well
//     LEFT JOIN d ON d.z = b.z         conditions   c.y > a.y
//
// Inner joins may be done in any order. So may an outer, semi or anti join, once the relations are
// there that its condition speaks of: it takes the rows of its left side one by one, and other
// relations neither add matches to them nor take any away. Its right side stays a relation of its
// own. FULL joins, and what is no join, are relations as a whole.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sql/catalog/plan_methods.h"
#include "sql/plan/logical.h"

namespace steno::sql {

struct JoinGraph {
  using Set = uint64_t;  // bit i: relation i
  static constexpr size_t kRelationsMax = 64;

  struct Relation {
    const LogicalNode* node = nullptr;
    // Other than kInner: it is the right side of such a join, by `on`, and `needs` are there
    // before.
    JoinType type = JoinType::kInner;
    ExprList on;
    Set needs = 0;
    ExprList filters;  // inner joins' conditions that speak of it alone
    // Equal rows are to be there once: the right side of a semi join that became an inner one.
    std::vector<ColumnId> distinct_by;
  };
  struct Member {
    size_t relation = 0;
    ColumnId column = 0;
    ExprPtr expr;  // as compared
  };
  // Columns that are equal once their relations are joined: at most one a relation.
  struct EqualColumns {
    std::vector<Member> members;
    Set relations = 0;
    ExprList written;  // the equalities as they were written
    // Each relation gives it the same value already: there is nothing to compare.
    bool fixed = false;
  };
  struct Condition {
    ExprPtr expr;
    Set relations = 0;
  };

  std::vector<Relation> relations;
  std::vector<EqualColumns> equal;
  std::vector<Condition> conditions;  // the others of inner joins, over two relations or more

  Set all() const {
    return relations.size() == kRelationsMax ? ~Set{0} : (Set{1} << relations.size()) - 1;
  }
  // What joins the inner relations `left` with `right`, which have none in common.
  ExprList Between(Set left, Set right) const;
  // Conditions that can be asked of `before` and `added` together, and not of `before`.
  ExprList AskedAfter(Set before, Set added) const;
};

// The first relation is an inner one. The right sides `distinct` of semi joins may come before the
// left ones. REQUIRES: CanBeDistinct() of each. If `methods` discourages reordering, the two
// sides of an explicit JOIN are relations as a whole.
JoinGraph MakeJoinGraph(const LogicalJoin& root, PlanMethods methods, JoinGraph::Set distinct = 0);

// Whether a semi join is an inner one with the distinct rows of its right side: it compares nothing
// but columns of theirs with values of others.
bool CanBeDistinct(const JoinGraph::Relation& relation);

}  // namespace steno::sql
