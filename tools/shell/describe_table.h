// What \d PATTERN shows of each relation: its columns, indexes and constraints.
#pragma once

#include <string>

#include "shell/session.h"

namespace steno::shell {

// `AND ...` for relations whose pg_class entry is `c` and namespace `n`; those of users where there
// is no pattern.
std::string RelationConditions(Connection* connection, const std::string& pattern);

// `details` adds comments and the queries of views. False on an error, which it has written.
bool DescribeRelations(const std::string& pattern, bool details, ShellSession* session);

}  // namespace steno::shell
