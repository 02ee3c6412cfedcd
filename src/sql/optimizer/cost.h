// What plans cost, and how many rows there are where nothing is known: one table of constants, the
// same on every node, so that plans are, too.
//
// The unit is a row of a scan, some 0.3 us on one node. Costs only rank plans against each other.
#pragma once

#include <algorithm>
#include <cmath>
#include <compare>

#include "sql/catalog/plan_methods.h"

namespace steno::sql {

inline constexpr double kFilterCost = 0.3;  // evaluating a condition
inline constexpr double kGetCost = 15;      // a row by its key, among others of a batch
inline constexpr double kRequestCost = 25;  // a request of its own: a scan's start, a single get
// A request that nothing else overlaps with, and that usually goes to another node.
inline constexpr double kRoundTripCost = 1500;
inline constexpr double kHashCost = 6;    // a row that is put into a hash table, or looked up
inline constexpr double kMergeCost = 1;   // a row that is merged with others in order
inline constexpr double kPairCost = 0.5;  // a pair of rows in a nested loop
inline constexpr double kRowCost = 0.5;   // a row that an operator makes

inline double SortCost(double rows) {
  return 2 * rows * std::log2(std::max(rows, 2.0));
}
// Keeps the first few.
inline double TopCost(double rows) {
  return rows;
}

// Rows of a table without statistics. Where it is wrong, it should be too much: what is good for
// large tables does little harm to small ones.
inline constexpr double kTableRows = 100'000;
// There may be no memory for more rows than that. Operators that have to keep their order spill
// slowly, so they are not chosen.
inline constexpr double kKeptRowsMax = 1'000'000;
// Rows of a set-returning function in FROM, or of a virtual table.
inline constexpr double kFunctionRows = 1000;

// Parts of the rows that conditions leave which no index knows of.
inline constexpr double kEqualPart = 0.1;
inline constexpr double kOtherPart = 1.0 / 3;
// The part of its left rows that a semi join leaves.
inline constexpr double kSemiPart = 0.5;

struct PhysicalNode;
// Fills in what the node costs, where its builder has not done so; its `rows` are known.
void EstimateCost(PhysicalNode* node);

// Orders plans; the lower one is better. Discouraged methods are counted apart from the cost,
// because EXPLAIN, the executor and the choice of custom plans need true costs.
struct Rank {
  int discouraged = 0;  // the number of operators that use a discouraged method
  double cost = 0;

  auto operator<=>(const Rank&) const = default;
};

// Returns the number of operators in the tree that use a discouraged method.
int CountDiscouraged(const PhysicalNode& node, PlanMethods methods);

}  // namespace steno::sql
