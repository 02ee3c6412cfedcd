// AddressBook: one node's view of the cluster's members, and the rules for merging another's.
//
// If a node has two entries, the one that started later wins. A decommissioned node stays in the
// book, so that gossip cannot bring it back. Pure: Membership drives it over gRPC, and the
// simulator over its own network. Thread-compatible.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "net/rpc/rpc.h"

namespace steno::server {

class AddressBook {
 public:
  void SetSelf(rpc::NodeAddress self);
  // Returns the entries of other nodes that were new.
  std::vector<rpc::NodeAddress> Merge(const std::vector<rpc::NodeAddress>& entries);
  // Returns the entry that decommissions `node` when merged, or nothing if it is not a member.
  std::optional<rpc::NodeAddress> Tombstone(kv::NodeId node) const;

  kv::NodeId self() const { return self_; }
  // What is sent to peers, tombstones included.
  std::vector<rpc::NodeAddress> Entries() const;
  std::map<kv::NodeId, rpc::NodeAddress> Members() const;

 private:
  void Outdate(const rpc::NodeAddress& former);

  kv::NodeId self_;
  std::map<kv::NodeId, rpc::NodeAddress> entries_;
};

}  // namespace steno::server
