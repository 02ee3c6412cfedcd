// Which scans below ORDER BY distance LIMIT k can search an index of vectors. Pure.
#pragma once

#include "sql/optimizer/physical_builder.h"

namespace steno::sql {

// Whether `e` is a distance that an index may serve, or a column that may hold one.
bool MayBeDistance(const Expr& e);
// Whether a plan gives so few rows so cheaply that measuring them all is as fast as a search.
bool IsCheapToMeasure(double rows, double cost);
// What a search for so many rows costs.
double SearchCost(double rows);

// Whether ChooseNearest would find an index below `node`. `distance` is over the node's output.
bool CanSearchNearest(PhysicalNode* node, const ExprPtr& distance, const IndexedColumns& indexed);
// Sets ScanNode::nearest in the scans that may leave out distant rows without changing what the
// other rows give: those below projections, filters, appends, and the left sides of joins.
// REQUIRES: the first key is a float8, ascending with NULLs last, and the input has no order.
void ChooseNearest(TopNNode* top, const IndexedColumns& indexed);

}  // namespace steno::sql
