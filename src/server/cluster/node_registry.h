// NodeRegistry: this node's copy of the node records (kv/api/placement_records.h), which it reads
// every second. Thread-safe.
#pragma once

#include <functional>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/placement_records.h"

namespace steno::server {

class NodeRegistry {
 public:
  // `db` outlives it. `on_removed` is called after every read for each removed node, which
  // may be this one.
  NodeRegistry(kv::Db* db, std::function<void(kv::NodeId)> on_removed)
      : db_(db), on_removed_(std::move(on_removed)) {}

  // Never ends.
  Task<void> Watch();
  // As of the last read; nothing before the first.
  std::optional<kv::NodeRecords> records() const;

  // Each of these returns the record as it is afterwards. A removed node stays removed.
  Task<kv::KvResult<kv::NodeRecord>> SetDecommissioning(kv::NodeId node, bool decommissioning);
  // Does nothing if the decommissioning was cancelled.
  Task<kv::KvResult<kv::NodeRecord>> MarkRemoved(kv::NodeId node);
  // For a node that is lost for good, whatever it holds.
  Task<kv::KvResult<kv::NodeRecord>> ForceRemoved(kv::NodeId node);
  Task<kv::KvResult<kv::NodeRecord>> SetLocality(kv::NodeId node, std::string locality);

 private:
  Task<void> Refresh();
  Task<kv::KvResult<kv::NodeRecord>> Update(kv::NodeId node,
                                            std::function<void(kv::NodeRecord*)> update);

  kv::Db* const db_;
  const std::function<void(kv::NodeId)> on_removed_;
  mutable absl::Mutex mu_;
  std::optional<kv::NodeRecords> records_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::server
