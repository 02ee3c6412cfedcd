// Directory: the URLs at which nodes serve etcd clients. Each node knows its own and asks the
// others for theirs. That there is any is also stored, so that it is known while that node is down.
// Thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <string>
#include <string_view>

#include "absl/synchronization/mutex.h"
#include "coord/peers.h"
#include "coord/request.h"
#include "kv/api/txn.h"

namespace steno::coord {

class Directory {
 public:
  // Both outlive it. `peers` is null if there are no other nodes.
  Directory(kv::Db* db, Peers* peers) : db_(db), peers_(peers) {}

  // Empty while this node serves no etcd clients.
  std::string own_url() const ABSL_LOCKS_EXCLUDED(mu_);
  void set_own_url(std::string url) ABSL_LOCKS_EXCLUDED(mu_);
  // Whether a peer's message asks for own_url().
  static bool IsFor(std::string_view message);
  // The other nodes that answer in time and serve etcd clients.
  Task<std::map<kv::NodeId, std::string>> OtherUrls();
  // Stores that this cluster serves etcd clients. Tries until it has succeeded.
  Task<void> NoteServed();
  // Whether any node of the cluster has ever served them.
  Task<KeysResult<bool>> WasServed();

 private:
  kv::Db* const db_;
  Peers* const peers_;
  std::atomic<bool> was_served_ = false;
  mutable absl::Mutex mu_;
  std::string url_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::coord
