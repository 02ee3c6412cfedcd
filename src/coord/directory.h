// Directory: the URLs at which nodes serve etcd clients. Each node knows its own and asks the
// others for theirs. Thread-safe.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "absl/synchronization/mutex.h"
#include "coord/peers.h"

namespace steno::coord {

class Directory {
 public:
  // `peers` outlives it; null: there are no other nodes.
  explicit Directory(Peers* peers) : peers_(peers) {}

  // Empty while this node serves no etcd clients.
  std::string own_url() const ABSL_LOCKS_EXCLUDED(mu_);
  void set_own_url(std::string url) ABSL_LOCKS_EXCLUDED(mu_);
  // Whether a peer's message asks for own_url().
  static bool IsFor(std::string_view message);
  // The other nodes that answer in time and serve etcd clients.
  Task<std::map<kv::NodeId, std::string>> OtherUrls();

 private:
  Peers* const peers_;
  mutable absl::Mutex mu_;
  std::string url_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::coord
