// The network between the demo's nodes: a TCP proxy on loopback in front of each, which can stop
// all traffic to and from a node while its clients still reach it. Thread-safe.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <thread>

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

 private:
  struct Endpoint {
    int listener = -1;
    uint16_t port = 0;
    pid_t process = 0;
    bool isolated = false;
  };
  struct Side {
    int socket = -1;
    int node = 0;         // 0: a process that is no node
    std::string pending;  // to be written to this socket
  };
  struct Link {
    Side sides[2];
  };

  void Run() ABSL_LOCKS_EXCLUDED(mu_);
  void Accept(int node) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  bool IsCut(const Link& link) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Returns false if the connection has ended.
  static bool Forward(const Side& from, Side* to);

  absl::Mutex mu_;
  std::map<int, Endpoint> nodes_ ABSL_GUARDED_BY(mu_);
  std::list<Link> links_;  // of the thread
  std::atomic<bool> stopping_ = false;
  std::thread thread_;
};

}  // namespace steno::playground
