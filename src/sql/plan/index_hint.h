// The index that would have spared an execution its most wasteful sequential scan. Pure.
#pragma once

#include <optional>
#include <string>

#include "sql/catalog/descriptor.h"
#include "sql/plan/actuals.h"
#include "sql/plan/physical.h"

namespace steno::sql {

struct IndexHint {
  DescriptorId table = 0;
  std::string columns;  // as CREATE INDEX takes them: city, lower(name)
};

// Returns nullopt if no scan discarded most of its rows, or if an index could not serve its filter.
std::optional<IndexHint> FindIndexHint(const PlannedStatement& plan, const PlanActuals& actuals);

}  // namespace steno::sql
