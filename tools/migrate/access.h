// The part of access control that pg_dump leaves out, and the check that no access was widened.
#pragma once

#include <string>
#include <vector>

#include "migrate/schema_report.h"

namespace steno::migrate {

struct AccessPlan {
  // Create the roles and memberships that the target lacks, and give the target database the
  // source's owner, privileges and default isolation level.
  std::vector<std::string> statements;
  std::vector<Finding> omitted;
};

absl::StatusOr<AccessPlan> PlanAccess(Database& source, Database& target);
// Returns the part of that plan which concerns the database itself, and not the roles.
absl::StatusOr<std::vector<std::string>> PlanDatabase(Database& source, Database& target);

absl::StatusOr<std::vector<Finding>> FindMissingRoles(Database& source, Database& target);
// Returns what the target allows and the source does not, on the objects that both have. This
// catches a skipped statement that would have changed an owner or revoked a privilege.
absl::StatusOr<std::vector<Finding>> FindWidenedAccess(Database& source, Database& target);
// Returns the source's memberships that would give more in the target, where a role of the same
// name has further powers. REQUIRES: the plan has not run.
absl::StatusOr<std::vector<Finding>> FindWidenedMemberships(Database& source, Database& target);
// Returns lines that change if the owner, privileges or settings of the source database do.
absl::StatusOr<std::vector<std::string>> DescribeSourceDatabase(Database& source);
// Returns lines that change if the target's objects or privileges do. Unlike pg_dump, it sees the
// session's open transaction.
absl::StatusOr<std::vector<std::string>> DescribeTarget(Database& target);

}  // namespace steno::migrate
