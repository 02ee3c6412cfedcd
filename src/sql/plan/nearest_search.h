// How a scan can find the rows with the smallest `distance` in an index of vectors.
#pragma once

#include <cstdint>

#include "sql/expr/expr.h"

namespace steno::sql {

struct TopNNode;

struct NearestSearch {
  const TopNNode* top = nullptr;  // the sort that the rows are for
  uint32_t index_id = 0;
  ExprPtr distance;  // over the scan's output
  ExprPtr query;     // its row independent operand
  // From a condition `distance < radius` or `<=`. Row independent; null: none.
  ExprPtr radius;
  bool includes_radius = false;
  // All other conditions of the scan, also those that its ranges stand for; null: none.
  ExprPtr filter;
  // Fetching more rows would cost more than the scan's own index does.
  double fetched_rows_max = 0;
};

}  // namespace steno::sql
