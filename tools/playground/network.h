// The network between the demo's nodes: a TCP proxy on loopback in front of each, which can stop
// all traffic to and from a node while its clients still reach it, and delay what passes between
// regions. Thread-safe.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"

namespace steno::playground {

// Returns `wanted` if nothing listens there on loopback, and otherwise a port that the kernel
// chooses. Returns 0 if there is none.
uint16_t FreePort(uint16_t wanted);

class Network {
 public:
  Network();
  ~Network();
  Network(const Network&) = delete;

  // Returns the port of a new proxy for the node that listens on `port`, or 0.
  uint16_t AddNode(int node, uint16_t port) ABSL_LOCKS_EXCLUDED(mu_);
  // Tells which process the node is, so that its outgoing connections are recognized.
  void SetProcess(int node, pid_t process) ABSL_LOCKS_EXCLUDED(mu_);
  void SetIsolated(int node, bool isolated) ABSL_LOCKS_EXCLUDED(mu_);
  // Whether the round trips of geography.h apply.
  void SetDelayed(bool delayed) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  using Clock = std::chrono::steady_clock;

  struct Endpoint {
    int listener = -1;
    uint16_t port = 0;
    pid_t process = 0;
    bool isolated = false;
  };
  struct Parcel {
    Clock::time_point due;
    std::string bytes;  // empty: the end of the stream
  };
  struct Side {
    int socket = -1;
    int node = 0;               // 0: a process that is no node
    std::deque<Parcel> queued;  // to be written to this socket
    size_t queued_bytes = 0;
    bool ended = false;  // nothing more comes from this socket
  };
  struct Link {
    Side sides[2];
    bool cut = false;
    Clock::duration delay{};  // in each direction
  };

  std::map<int, Endpoint> Endpoints() const ABSL_LOCKS_EXCLUDED(mu_);

  // The acceptor's loop.
  void Accept() ABSL_LOCKS_EXCLUDED(mu_);
  // Waits briefly for calls, and connects each with its node.
  std::vector<Link> TakeCalls() const ABSL_LOCKS_EXCLUDED(mu_);
  void FindCallers(std::vector<Link>* calls) const ABSL_LOCKS_EXCLUDED(mu_);
  void HandOver(Link link) ABSL_LOCKS_EXCLUDED(mu_);

  // The forwarder's loop.
  void Forward() ABSL_LOCKS_EXCLUDED(mu_);
  void TakeChanges() ABSL_LOCKS_EXCLUDED(mu_);
  void Configure(Link* link) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Moves all that can move now, and closes the link once it has ended.
  void Serve(int64_t id);
  // Queues one parcel. Returns when it is due, or nullopt if there is none or no room.
  static std::optional<Clock::time_point> Receive(Side* from, Side* to, Clock::duration delay);
  // Writes what is due. Returns false if the connection has ended.
  static bool Deliver(Side* to);

  const int epoll_;  // its events name a link by its id
  mutable absl::Mutex mu_;
  std::map<int, Endpoint> nodes_ ABSL_GUARDED_BY(mu_);
  bool delayed_ ABSL_GUARDED_BY(mu_) = false;
  bool reconfigured_ ABSL_GUARDED_BY(mu_) = false;
  std::map<int64_t, Link> new_links_ ABSL_GUARDED_BY(mu_);
  int64_t last_link_ ABSL_GUARDED_BY(mu_) = 0;
  // Only the forwarder uses these.
  std::map<int64_t, Link> links_;
  std::multimap<Clock::time_point, int64_t> due_links_;
  std::atomic<bool> stopping_ = false;
  std::thread forwarder_;
  std::thread acceptor_;
};

}  // namespace steno::playground
