// The relations that a plan reads and writes, and whether the audit role covers them. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "sql/catalog/access/access.h"
#include "sql/plan/physical.h"

namespace steno::sql {

// What a statement does with one relation.
struct AuditedRelation {
  Relation relation;
  std::string_view command = "SELECT";
  Privileges privileges = 0;  // that this takes
  // Column ids. An empty set stands for any column.
  std::set<uint32_t> read = {};
  std::set<uint32_t> written = {};

  bool is_written() const { return command != "SELECT"; }
};

// Returns each table once; a table that is changed comes before those that the change reads.
std::vector<AuditedRelation> RelationsOfPlan(const PlannedStatement& plan);

// Whether `role`, or a role that it inherits from, was granted a privilege that the use takes, on
// the relation or on one of the columns. Grants to PUBLIC do not count.
bool IsAuditedBy(const Roles& roles, DescriptorId role, const AuditedRelation& use,
                 const RelationAccess& access);

}  // namespace steno::sql
