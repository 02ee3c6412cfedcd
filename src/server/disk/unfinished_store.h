// A store that is being made: a node that ends before the store has its identity, as in a container
// that is given too little time, begins again where it would have to refuse what it has left.
//
//   Begin ─► file UNFINISHED ─► raft/, state/ ─► IDENTITY ─► End
//                 └── found without an IDENTITY: ClearUnfinished
#pragma once

#include <string>

#include "absl/status/status.h"

namespace steno::server {

// Both are durable when they return.
absl::Status BeginStore(const std::string& dir);
absl::Status EndStore(const std::string& dir);
// Removes what a process has left that died between the two. REQUIRES: the store is locked, and has
// no identity.
absl::Status ClearUnfinishedStore(const std::string& dir);

}  // namespace steno::server
