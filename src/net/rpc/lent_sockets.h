// LentSockets: the connections that were given to gRPC, which tells nobody when it closes one.
// Until one has carried an authorized call, it can be disconnected to make room. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "net/tcp/waiting_room.h"

namespace steno::rpc {

class LentSockets {
 public:
  static constexpr size_t kMax = 64;

  // Returns false if there are too many authorized connections.
  bool Add(int fd, const std::string& peer) ABSL_LOCKS_EXCLUDED(mu_);
  // `uri` names the peer as gRPC does: "ipv4:127.0.0.1:40312".
  void Authorize(std::string_view uri) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  struct Lent {
    int fd;
    uint64_t cookie;  // no other socket ever has it
    std::string peer;
    tcp::WaitingRoom::Place place;
  };

  tcp::WaitingRoom unauthorized_;
  absl::Mutex mu_;
  std::vector<Lent> lent_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::rpc
