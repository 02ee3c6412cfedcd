#include "server/cluster/address_book.h"

#include <utility>

namespace steno::server {

void AddressBook::SetSelf(rpc::NodeAddress self) {
  self_ = self.node;
  entries_[self_] = std::move(self);
}

std::vector<rpc::NodeAddress> AddressBook::Merge(const std::vector<rpc::NodeAddress>& entries) {
  std::vector<rpc::NodeAddress> news;
  for (const rpc::NodeAddress& entry : entries) {
    if (!entry.node.valid()) continue;
    if (entry.node == self_) {
      Outdate(entry);
      continue;
    }
    rpc::NodeAddress& known = entries_[entry.node];
    if (known.node.valid() && known.started_at_us >= entry.started_at_us) continue;
    known = entry;
    news.push_back(entry);
  }
  return news;
}

// Peers know this node by the entry of an earlier start whose clock was ahead. The current entry
// has to win all the same.
void AddressBook::Outdate(const rpc::NodeAddress& former) {
  rpc::NodeAddress& self = entries_[self_];
  const bool same = former.rpc == self.rpc && former.sql == self.sql && former.http == self.http;
  if ((same && !former.decommissioned) || former.started_at_us < self.started_at_us) return;
  self.started_at_us = former.started_at_us + 1;
}

std::optional<rpc::NodeAddress> AddressBook::Tombstone(kv::NodeId node) const {
  const auto it = entries_.find(node);
  if (it == entries_.end() || it->second.decommissioned) return std::nullopt;
  rpc::NodeAddress tombstone = it->second;
  tombstone.decommissioned = true;
  ++tombstone.started_at_us;
  return tombstone;
}

std::vector<rpc::NodeAddress> AddressBook::Entries() const {
  std::vector<rpc::NodeAddress> all;
  all.reserve(entries_.size());
  for (const auto& [node, entry] : entries_) all.push_back(entry);
  return all;
}

std::map<kv::NodeId, rpc::NodeAddress> AddressBook::Members() const {
  std::map<kv::NodeId, rpc::NodeAddress> members = entries_;
  std::erase_if(members, [](const auto& entry) { return entry.second.decommissioned; });
  return members;
}

}  // namespace steno::server
