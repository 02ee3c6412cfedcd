// LinkTransport: kv::Transport over TCP connections between nodes.
//
//   Send ─► Peer ─► SendQueue ══ a connection for each urgency ══► Take ─► FrameReader ─► Handler
//
// Each node holds connections of its own to each other, and is told of what they lose; answers come
// on those of the node that answers. What arrives is handled by a polling worker, or else on the
// transport's own thread. A node that connects again takes the place of its former connection.
//
// The first message names cluster, both nodes and the versions that the sender speaks (frame.h), so
// a peer that restarted under another identity, another cluster's node at the same address, and one
// of a release too far apart are refused. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/transport.h"
#include "net/link/frame.h"
#include "net/tcp/socket.h"
#include "net/tcp/waiting_room.h"
#include "net/tls/credentials.h"
#include "net/tls/stream.h"
#include "runtime/asio_executor.h"
#include "runtime/task.h"

namespace steno::link {

inline constexpr int64_t kReconnectMsMax = 500;
inline constexpr int64_t kRefusedMs = 5'000;
// An attempt to connect may take so long, for peers that are far away or busy, and so may a hello.
inline constexpr int64_t kConnectMsMax = 5'000;
inline constexpr int64_t kHelloMsMax = 5'000;
// Connections that others began and that have yet to say whose they are, and nodes that this one
// has not heard of otherwise: whoever reaches the port takes no more of its files than these.
inline constexpr size_t kSilentMax = 32;
inline constexpr size_t kStrangersMax = 16;
// For so long frames wait for an attempt; later ones are dropped.
inline constexpr int64_t kConnectPatienceMs = 1'000;
// A peer that takes nothing of what was sent for so long is lost.
inline constexpr int64_t kSilenceMsMax = 10'000;
// Bytes that wait for one peer before new frames are dropped: Raft sends again what is lost, and
// requests are given up by their callers.
inline constexpr int64_t kUrgentQueueBytesMax = 32 << 20;
inline constexpr int64_t kBulkQueueBytesMax = 256 << 20;
// Frames that arrived together, and whose answers wait for each other.
inline constexpr int kAnsweredTogetherMax = 16;

class Peer;

class LinkTransport : public kv::Transport {
 public:
  // `executor` has one thread, and runs until Stop has returned.
  explicit LinkTransport(AsioExecutor* executor) : executor_(executor) {}
  ~LinkTransport() override;

  // From now on all is encrypted, and only nodes of the same authorities are heard. `credentials`
  // outlives Stop. Before the first SetAddress and Take.
  void Encrypt(tls::Credentials* credentials) { credentials_ = credentials; }
  // Lets the threads of `workers` read frames too, which saves the hand-off to a waiting statement.
  // They stop after Stop, and before the own executor is destroyed. Before the first Take.
  void ShareReads(AsioExecutor* workers) { workers_ = workers; }
  // Replaces kBulkQueueBytesMax. Before the first SetAddress.
  void LimitQueues(int64_t bytes) { bulk_bytes_max_ = bytes; }
  // What this node says of itself: all but `to` and `urgency`. Before it nobody is called, and who
  // calls is told to come again.
  void SetSelf(Hello self);
  // Where `node` is. A changed address takes effect with the next connection.
  void SetAddress(kv::NodeId node, const std::string& address);

  void SetHandler(Handler handler) override;
  void SetLostHandler(LostHandler handler) override;
  bool Send(kv::NodeId to, kv::Urgency urgency, std::string frame) override;

  // Takes a connection that another node began.
  void Take(std::shared_ptr<tcp::Socket> socket);

  // Ends all connections; nothing is sent or delivered after it. Not on a thread that reads.
  void Stop();

 private:
  // Each needs a second descriptor, and even the smallest file budget has room for this many.
  static constexpr int kSharedConnectionsMax = 16;

  using Sender = std::pair<kv::NodeId, kv::Urgency>;
  struct Inbound {
    std::shared_ptr<tcp::Socket> socket;
    // Held while frames are delivered, so that a new connection cannot overtake its predecessor.
    std::shared_ptr<absl::Mutex> delivering = std::make_shared<absl::Mutex>();
  };

  Answer Judge(const Hello& hello);
  Task<void> Serve(std::shared_ptr<tcp::Socket> socket, tcp::WaitingRoom::Place place);
  Inbound OnHello(const Hello& hello, const std::shared_ptr<tcp::Socket>& socket);
  void OnEnd(const Hello& hello, const std::shared_ptr<tcp::Socket>& socket);
  // Whether the sender has not connected again since.
  bool IsLatest(const Hello& hello, const std::shared_ptr<tcp::Socket>& socket);
  Task<void> ReadFrames(const Hello& hello, Inbound inbound, tls::Stream* stream);
  static bool Deliver(kv::NodeId from, const Handler& handler, FrameReader* reader);
  // The hello of who has connected, if he may stay; *stream is set where it is encrypted.
  Task<std::optional<Hello>> Greet(const std::shared_ptr<tcp::Socket>& socket,
                                   std::shared_ptr<tls::Stream>* stream);
  void TellLost(kv::NodeId peer);

  AsioExecutor* const executor_;
  AsioExecutor* workers_ = nullptr;
  std::atomic<int> shared_connections_ = 0;
  int64_t bulk_bytes_max_ = kBulkQueueBytesMax;
  tls::Credentials* credentials_ = nullptr;  // constant once there are connections
  absl::Mutex mu_;
  Hello self_ ABSL_GUARDED_BY(mu_);
  std::shared_ptr<const Handler> handler_ ABSL_GUARDED_BY(mu_);
  std::shared_ptr<const LostHandler> lost_handler_ ABSL_GUARDED_BY(mu_);
  std::map<kv::NodeId, std::shared_ptr<Peer>> peers_ ABSL_GUARDED_BY(mu_);
  std::set<std::shared_ptr<tcp::Socket>> sockets_ ABSL_GUARDED_BY(mu_);  // that others began
  tcp::WaitingRoom silent_{kSilentMax};  // those of them that are no nodes yet
  std::map<Sender, Inbound> senders_ ABSL_GUARDED_BY(mu_);
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
  TaskScope scope_;
};

}  // namespace steno::link
