// ClusterView: what all nodes of a cluster say, each asked for itself, and what is wrong with it.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "health/health.h"
#include "net/rpc/rpc.h"
#include "steno/key_names.h"

namespace steno::tool {

struct NodeView {
  kv::NodeId node;
  std::string address;
  absl::StatusOr<rpc::StatusReport> report = absl::UnavailableError("not asked");
  // Another node that answers at the address: this one is lost.
  kv::NodeId successor;
  // What its peers know of its addresses, even if it does not answer.
  rpc::NodeAddress advertised = {};
};

struct ClusterView {
  std::vector<NodeView> nodes;  // by number
  KeyNames keys = {};           // knows no table unless the caller fills it

  health::ClusterHealth Health() const;
  // A line for each thing that an operator has to see to, with what to do if that is known. Ranges
  // that have the same problem share a line. Empty: all is well.
  std::vector<std::string> Problems() const;
  std::set<kv::NodeId> Decommissioning() const;
  // How many ranges have a replica on the node.
  size_t ReplicasOn(kv::NodeId node) const;
  // Why `leaving` cannot be decommissioned together; empty if they can. Besides pg_default, it
  // checks the options of the tablespaces that `keys` names.
  std::string WhyNotDecommission(std::set<kv::NodeId> leaving) const;
};

// Asks the node at `host` who there is, and then everybody.
absl::StatusOr<ClusterView> AskCluster(const std::string& host,
                                       const rpc::Certificates& certificates);

}  // namespace steno::tool
