// RaftOutbox: what a store's replicas tell others, gathered over a round, so that all of it for one
// node travels together.
//
// An acknowledgement speaks of the whole log up to its index: of those that one log write made
// durable only the last is sent. Thread-compatible.
#pragma once

#include <map>
#include <vector>

#include "kv/api/types.h"
#include "kv/raft/types.h"
#include "kv/store/messenger.h"

namespace steno::store {

class RaftOutbox {
 public:
  void Add(kv::NodeId to, kv::RangeId range, raft::Message message);
  void Flush(Messenger* messenger);

  const std::map<kv::NodeId, std::vector<RaftMessage>>& messages() const { return messages_; }

 private:
  std::map<kv::NodeId, std::vector<RaftMessage>> messages_;
};

}  // namespace steno::store
