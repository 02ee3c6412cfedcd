// RemovalLimits: what an index's function may do while another role deletes rows.
//
// PostgreSQL calls no function there, so the deleting role has not agreed to run the owner's code.
// Nor may the code run as the owner, since the deleting role controls what its names resolve to. So
// it runs as the deleting role, but may only compute, and read the owner's tables. If it fails, the
// caller searches the index instead (sql/exec/write/old_entries.h). Thread-compatible.
#pragma once

#include <algorithm>
#include <optional>

#include "sql/plan/acting_calls.h"
#include "sql/plan/physical.h"
#include "sql/types/errors.h"

namespace steno::sql {

struct RemovalLimits {
  std::optional<DescriptorId> owner;  // of the table; none: there are no limits

  bool apply() const { return owner.has_value(); }
  SqlStatus Check(const Expr& e) const { return RefuseIf(apply() && CallsActingBuiltIn(e)); }
  SqlStatus Check(const PlannedStatement& plan) const {
    if (!apply()) return {};
    const auto is_other = [this](DescriptorId role) { return role != *owner; };
    return RefuseIf(plan.acts_itself || std::ranges::any_of(plan.owners_of_scanned, is_other));
  }
  SqlStatus CheckStatement(bool is_query) const { return RefuseIf(apply() && !is_query); }

 private:
  static SqlStatus RefuseIf(bool exceeds) {
    if (!exceeds) return {};
    return errors::Make("2F003", "a function of an index may only compute during a DELETE");
  }
};

}  // namespace steno::sql
