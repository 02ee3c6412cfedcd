// Which scans below ORDER BY distance LIMIT k can search an index of vectors. Pure.
#pragma once

#include "sql/optimizer/physical_builder.h"

namespace steno::sql {

// Sets ScanNode::nearest in the scans whose rows reach `top` through projections and appends only.
void ChooseNearest(TopNNode* top, const IndexedColumns& indexed);

}  // namespace steno::sql
