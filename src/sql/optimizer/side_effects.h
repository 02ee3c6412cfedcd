// What a statement may write and read while it runs, also through functions and triggers. Pure.
#pragma once

#include <vector>

#include "sql/plan/logical.h"

namespace steno::sql {

struct SideEffects {
  bool any = false;             // PlannedStatement::has_side_effects
  bool needs_snapshot = false;  // PlannedStatement::needs_snapshot
  bool never_waits = false;     // PlannedStatement::never_waits
  bool acts_itself = false;     // PlannedStatement::acts_itself
  // As in PlannedStatement.
  bool calls_non_volatile = false;
  bool calls_routines = false;
  bool changes_large_objects = false;
  std::vector<DescriptorId> owners_of_scanned = {};
};

SideEffects SideEffectsOf(const LogicalStatement& statement);
// The same for COPY FROM, which computes `values` for each row that it inserts.
SideEffects SideEffectsOf(const InsertNode& insert, const ExprList& values);

}  // namespace steno::sql
