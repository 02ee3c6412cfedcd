// ConnectionGate: accepts the connections of the SQL port, and decides when each is served.
//
//   kernel's backlog ──► accepted ──► first bytes ─┬─► a CancelRequest ──────────────────► served
//   (while all sockets                             └─► waits for a place, fair by address ► served
//    are taken)
//
// Closing handshakes to make room would let none finish in a storm of reconnecting clients. So the
// gate queues new connections, and closes only those that stall while others wait: a handshake
// after 3 s, and a connection that has sent nothing as soon as all sockets are taken. Places can
// thus take seconds to come free, so a few clients that are alone at their address pass the queue.
// Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/metrics.h"
#include "net/tcp/fair_semaphore.h"
#include "net/tcp/proxy_protocol.h"
#include "net/tcp/socket.h"
#include "net/tcp/waiting_room.h"
#include "runtime/task.h"

namespace steno::pgwire {

class ConnectionGate {
 public:
  static constexpr int64_t kTickMs = 500;

  // While it exists, its connection counts as not logged in, and may be evicted.
  struct LoginHandle {
    tcp::WaitingRoom::Place place;
    std::shared_ptr<void> pending;
  };

  struct Options {
    int places = 0;  // for sessions and handshakes together
    int queued_max = 0;
    int64_t silence_ms = 0;  // for the first bytes
    // Serves a connection if others from its address have yet to log in, so that their TLS
    // handshakes do not delay a lone client or the gate. Null: the gate's executor.
    AsioExecutor* crowd_executor = nullptr;
    metrics::Counter* accepted = nullptr;
    metrics::Counter* evicted = nullptr;
    // Serves a connection to its end. It resets the handle once the client has logged in.
    std::function<Task<void>(tcp::Socket*, LoginHandle)> serve;
    tcp::IsProxy is_proxy = nullptr;
  };

  // The pointers outlive the gate, and `scope` must be empty before the gate is destroyed.
  ConnectionGate(Options options, AsioExecutor* executor, TaskScope* scope);

  // Accepts until `listener` is closed.
  Task<void> Run(tcp::Listener* listener);
  // Call it every kTickMs, from one thread at a time.
  void Tick();
  // Disconnects the connections that are not being served.
  void Close();
  size_t queued() const { return places_.waiting(); }

 private:
  using SharedSocket = std::shared_ptr<tcp::Socket>;
  enum class Entry { kNone, kWithPlace, kWithoutPlace };

  bool MustPause() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  Task<void> Pause();
  void Admit(std::unique_ptr<tcp::Socket> socket);
  Task<void> Serve(SharedSocket accepted);
  // Reads the header of a proxy, if it is one. Returns false if the connection must be closed.
  Task<bool> FindClient(SharedSocket socket);
  // Counts a connection of `host` as not logged in, until the result is destroyed.
  std::shared_ptr<void> CountPending(const std::string& host);
  bool IsCrowded(const std::string& host);
  // Returns whether a client of `host` may pass the queue. It then counts until `*pending` ends.
  bool TryPass(const std::string& host, std::shared_ptr<void>* pending);
  Task<Entry> AwaitTurn(SharedSocket socket, std::string host, std::shared_ptr<void>* pending);

  const Options options_;
  AsioExecutor* const executor_;
  TaskScope* const scope_;
  tcp::FairSemaphore places_;
  tcp::WaitingRoom handshakes_;
  tcp::WaitingRoom silent_;  // connections that have sent nothing
  // The arrivals of handshakes_ at the last ticks, the oldest first. Its size sets the time that a
  // handshake gets, in which a slow machine must finish all of them side by side.
  std::array<uint64_t, 6> handshakes_seen_ = {};
  absl::Mutex mu_;
  int64_t sockets_ ABSL_GUARDED_BY(mu_) = 0;
  int passing_ ABSL_GUARDED_BY(mu_) = 0;  // have passed the queue, and not yet logged in
  std::set<tcp::Socket*> unserved_ ABSL_GUARDED_BY(mu_);
  std::map<std::string, int> pending_by_host_ ABSL_GUARDED_BY(mu_);
  std::optional<Promise<bool>> paused_ ABSL_GUARDED_BY(mu_);  // Run waits for a free socket
  bool closed_ ABSL_GUARDED_BY(mu_) = false;
};

}  // namespace steno::pgwire
