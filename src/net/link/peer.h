// Peer: the sending half of a link: the way to one other node, and what becomes of it.
//
//   none ──Send──► connecting ──both hellos taken──► open
//    ▲                 │                              │
//    └─── a pause ◄────┴── refused, unreachable, lost ┘
//
// The pause grows to kReconnectMsMax; who refuses a hello is asked again only every kRefusedMs.
// If the path drops large packets (black_hole.h), the next connection uses small ones.
// What becomes of a connection is logged when it changes, not with each attempt. Thread-safe.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "net/link/frame.h"
#include "net/link/send_queue.h"
#include "net/tls/credentials.h"
#include "runtime/asio_executor.h"
#include "runtime/clock.h"
#include "runtime/task.h"

namespace steno::link {

class Peer : public std::enable_shared_from_this<Peer> {
 public:
  struct Options {
    AsioExecutor* executor = nullptr;  // of one thread
    TaskScope* scope = nullptr;
    // Outlives the scope's tasks; null: nothing is encrypted.
    tls::Credentials* credentials = nullptr;
    int64_t bulk_bytes_max = 0;
    // Without `urgency`.
    Hello hello;
    std::function<void(kv::NodeId)> on_lost;
  };
  // What `options` points to outlives all that is in the scope.
  Peer(Options options, std::string address);

  bool Send(kv::Urgency urgency, std::string frame);
  // The next connection goes there; one to another address ends.
  void SetAddress(const std::string& address);
  // The node lives: the next Send connects without a pause.
  void OnSign();
  // Nothing is sent after it.
  void Stop();

 private:
  struct Connection;

  void ConnectLocked(int64_t now_ns) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void DropLocked() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void LogEndLocked(const Connection& connection, const absl::Status& status)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void OnOpen(const Connection* connection);
  void OnEnd(const std::shared_ptr<Connection>& connection, const absl::Status& status);

  static Task<void> Run(std::shared_ptr<Peer> self, std::shared_ptr<Connection> connection);
  static Task<absl::Status> Open(const Peer* self, Connection* connection, kv::Urgency urgency);
  static Task<void> WaitForEnd(std::shared_ptr<Connection> connection, kv::Urgency urgency);
  // Polls an open connection for a path that drops large packets, until the connection ends.
  void WatchPath(const std::shared_ptr<Connection>& connection);
  void PollPath(const std::shared_ptr<Connection>& connection);
  static Task<void> ProbePath(std::shared_ptr<Peer> self, std::shared_ptr<Connection> connection);

  const Options options_;
  // For the next connection that opens. Only the executor's thread uses it.
  bool small_packets_ = false;
  const SystemClock clock_;
  absl::Mutex mu_;
  std::string address_ ABSL_GUARDED_BY(mu_);
  std::shared_ptr<Connection> connection_ ABSL_GUARDED_BY(mu_);
  int64_t pause_ms_ ABSL_GUARDED_BY(mu_) = 0;
  int64_t connect_after_ns_ ABSL_GUARDED_BY(mu_) = 0;
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
  // Why there has been no connection since the last one, as logged.
  std::optional<absl::StatusCode> logged_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::link
