// JoinBuilder: the physical plan of a whole tree of joins: which relation comes first, and how each
// of the others is joined.
//
//   LogicalJoin ─► JoinGraph ─► each relation built alone ─► JoinTree ─► nodes of that tree alone
//
// Where an order or only the first rows are demanded, a plan that finds the other relations' rows
// for each row of the first may be better than the cheapest one for all rows. The right side of a
// semi join may come first, too, without the rows that repeat: then it leads to the left side's
// rows.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sql/optimizer/join_search.h"
#include "sql/optimizer/physical_builder.h"

namespace steno::sql {

class JoinBuilder {
 public:
  // All outlive it.
  JoinBuilder(PhysicalBuilder* owner, const LogicalJoin& root, const Demand& demand);

  BuiltNode Build();

 private:
  // What the tree costs with the work that its reader has if it comes in another order.
  Rank RankOfWanted(const JoinTree& tree) const;
  // The best tree in which right sides of semi joins come without the rows that repeat, if it is
  // better than *rank. `graph` is what it joins.
  JoinTreePtr TryDistinct(JoinGraph* graph, Rank* rank);
  JoinProblem DescribeProblem();
  // What was found depends on the graph.
  void ForgetFound() {
    lookups_.clear();
    merges_.clear();
  }
  double RowsOf(size_t relation) const;
  double DistinctOf(const JoinGraph::Member& member) const;
  double MatchesOf(size_t relation) const;
  std::optional<JoinProblem::Lookup> FindLookup(size_t relation, JoinGraph::Set from) const;
  // A lookup that reads one range of an ordered index.
  std::optional<JoinProblem::Lookup> FindRangeLookup(size_t relation, JoinGraph::Set from) const;
  // A lookup that runs the relation's plan for each row, with the join's conditions in its scans:
  // searches in inverted indexes, and the branches of a union.
  std::optional<JoinProblem::Lookup> FindRerun(size_t relation, JoinGraph::Set from) const;
  bool MayRerun(size_t relation) const;
  // The relation's rows that match one row of `from`; null if it cannot be planned so.
  LogicalPtr MatchesOfRow(size_t relation, JoinGraph::Set from) const;
  BuiltNode BuildRerun(const JoinTree& tree, BuiltNode left);
  const std::optional<JoinProblem::Lookup>& KnownLookup(size_t relation, JoinGraph::Set from);
  // The table of a relation that has indexes; null: it has none.
  const LogicalScan* ScanOf(size_t relation) const;
  // The same, but the table may be partitioned.
  const LogicalScan* LookupScanOf(size_t relation) const;
  // What decides which rows of the relation `right` match those of `left`.
  ExprList ConditionsOf(JoinGraph::Set left, JoinGraph::Set right) const;

  // The orders in which two relations can be read so that equal keys meet.
  struct MergeOrder {
    std::vector<LogicalSortKey> left;
    std::vector<LogicalSortKey> right;
    Rank rank;
  };
  std::optional<MergeOrder> FindMerge(size_t left, size_t right) const;
  std::optional<MergeOrder> MergeBy(const IndexDescriptor& index, const LogicalScan& left,
                                    const LogicalScan& right, const ExprList& conditions) const;

  // The relation that a pipeline begins with, built for the demand.
  struct FirstRelation {
    size_t relation = 0;
    BuiltNode built;
  };
  // None: no pipeline is better than *best_rank.
  std::optional<FirstRelation> TryPipelines(JoinTreePtr* best, Rank* best_rank);
  // A pipeline that begins with a search in an index of vectors; null if none is better than
  // `rank`, that of all `rows`.
  JoinTreePtr TryNearestFirst(double rows, Rank rank);
  BuiltNode BuildLeaf(size_t relation);
  BuiltNode BuildTree(const JoinTree& tree);
  std::optional<BuiltNode> BuildMerge(const JoinTree& tree);

  PhysicalBuilder& owner_;
  const LogicalJoin& root_;
  const Demand& demand_;
  JoinGraph graph_;
  std::vector<BuiltNode> relations_;
  std::map<std::pair<size_t, JoinGraph::Set>, std::optional<JoinProblem::Lookup>> lookups_;
  std::map<std::pair<size_t, size_t>, std::optional<Rank>> merges_;
};

}  // namespace steno::sql
