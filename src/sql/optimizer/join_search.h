// In which order to join the relations of a JoinGraph, and how: by estimated costs. Pure.
//
// Up to kExactMax relations every tree is compared that needs no cross product. Beyond that the two
// parts whose join has the fewest rows are joined, again and again. Parts that nothing connects are
// joined last.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "sql/optimizer/cost.h"
#include "sql/optimizer/join_graph.h"

namespace steno::sql {

struct JoinProblem {
  struct Relation {
    double rows = 1;
    double cost = 0;  // of all its rows
    // The rows of it that match one row of the others, by `on` (other joins than inner ones).
    double matches = 1;
    bool one_row = false;  // at most, proven
    int discouraged = 0;   // as in Rank
  };
  // What is read of a relation by an index for one row of others.
  struct Lookup {
    double rows = 1;
    double cost = 0;
    bool unique = false;  // one row at most, proven
    int discouraged = 0;
  };
  const JoinGraph* graph = nullptr;
  std::vector<Relation> relations;
  // distinct[i][j]: values of member j of graph->equal[i].
  std::vector<std::vector<double>> distinct;
  // None: no index answers it. `from`: those of the left side that have something to do with it.
  // Asked over and over for the same.
  std::function<const std::optional<Lookup>&(size_t relation, JoinGraph::Set from)> lookup;
  // What it costs to read two relations side by side in the order of their keys, where no two rows
  // of the right one agree in them. None: it takes a sort.
  std::function<std::optional<Rank>(size_t left, size_t right)> merge;
  bool hash_joins = true;
  PlanMethods methods;
};

enum class JoinMethod { kLookup, kHash, kMerge, kLoop };

struct JoinTree {
  JoinGraph::Set relations = 0;
  int relation = -1;  // of a leaf
  JoinMethod method = JoinMethod::kLoop;
  std::shared_ptr<const JoinTree> left;
  std::shared_ptr<const JoinTree> right;
  double rows = 0;
  double cost = 0;      // of all its rows
  int discouraged = 0;  // as in Rank
  // Part of a pipeline: rows come in the order of the first relation.
  bool in_order = false;
  double fixed_cost = 0;  // of it, the part that the first row has to wait for
};
using JoinTreePtr = std::shared_ptr<const JoinTree>;

inline constexpr size_t kExactMax = 9;

// The cheapest tree for all rows.
JoinTreePtr FindJoinTree(const JoinProblem& problem);

// A tree that goes through the rows of `first` in their order, and finds those of the others for
// each: good where `part` of all rows is wanted. Null: some relation can be joined by no equality.
JoinTreePtr FindPipeline(const JoinProblem& problem, size_t first, double part);

}  // namespace steno::sql
