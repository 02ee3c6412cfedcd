// The file UNMIGRATED marks a store whose cluster may be below kOldestServedFormat. The store's
// version cannot tell, because it is raised before the first write.
#pragma once

#include <string>

#include "absl/status/status.h"

namespace steno::server {

// Both are durable when they return.
absl::Status MarkUnmigrated(const std::string& dir);
absl::Status MarkMigrated(const std::string& dir);
bool IsMarkedUnmigrated(const std::string& dir);

}  // namespace steno::server
