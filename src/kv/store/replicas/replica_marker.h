// ReplicaMarker: notes outside the store which replica this node is (StoreOptions::on_replica), so
// that a node that loses its store never speaks under its old id.
#pragma once

#include <functional>
#include <utility>

#include "kv/store/store_options.h"

namespace steno::store {

class ReplicaMarker {
 public:
  // `write` may be empty.
  explicit ReplicaMarker(std::function<absl::Status(raft::ReplicaId)> write)
      : write_(std::move(write)) {}

  // From now on one id cannot describe the node.
  void NoteSeveralRanges() { several_ranges_ = true; }
  // Call it before the replica speaks.
  absl::Status Note(kv::RangeId range, raft::ReplicaId id) {
    if (range != kFirstRange) NoteSeveralRanges();
    return write_ ? write_(several_ranges_ ? kSeveralReplicas : id) : absl::OkStatus();
  }

 private:
  const std::function<absl::Status(raft::ReplicaId)> write_;
  bool several_ranges_ = false;
};

}  // namespace steno::store
