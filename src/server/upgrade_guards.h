// A node uses all features of format 8 from its start, and migrates a cluster that is below it.
// Nodes of earlier releases in such a cluster could follow neither, so it must not run beside them.
#pragma once

#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "net/rpc/rpc.h"

namespace steno::server {

// For a store from before format 8, ahead of any write to it. Asks `peers`, and the nodes that they
// name. Returns InvalidArgument if a node of the cluster runs an earlier release. That includes
// 0.5, which does not report whether it runs at format 8. It cannot find a node that is down.
absl::Status CheckNoEarlierRelease(const std::string& cluster_id, std::set<std::string> peers,
                                   const rpc::Certificates& certificates);

// For an empty store, before it takes a node id from `peer`. Returns why this node must not join
// that cluster, or an empty string. After an error the caller asks again.
absl::StatusOr<std::string> WhyNotJoin(rpc::AdminClient* peer);

}  // namespace steno::server
