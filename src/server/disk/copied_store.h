// A copy of a running node's store must not start: two processes would vote as one replica.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "net/rpc/rpc.h"

namespace steno::server {

// Asks the first node of `join` that answers where `self` is, and fails if a process answers there
// under that identity. Call it before this process answers status calls. It cannot find a twin that
// is down or unreachable.
absl::Status CheckNotRunning(const rpc::Identity& self, const std::vector<std::string>& join,
                             const rpc::Certificates& certificates);

}  // namespace steno::server
