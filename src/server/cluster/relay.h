// Relay: a transport that sends frames through a third node while the direct link is broken.
//
//   A ──forward(to C, frame)──► B ──forwarded(from A, frame)──► C
//
// Once a second each node tells every peer, always directly, whom it hears, and which of those hear
// it too. A link is broken if the peer has not confirmed for a while that it hears this node, so
// both ends notice a link that works one way only. Everything above this layer, Raft included, sees
// a peer that is merely farther away. A frame takes one detour at most, within the regions of its
// two ends if it can.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/transport.h"
#include "runtime/clock.h"
#include "runtime/executor.h"

namespace steno::server {

// The frame inside one that is on a detour; any other frame as it is.
std::string_view WithoutDetour(std::string_view frame);

class Relay final : public kv::Transport {
 public:
  // The pointers outlive the relay.
  struct Context {
    kv::NodeId self;
    kv::Transport* transport = nullptr;
    Executor* executor = nullptr;
    const Clock* clock = nullptr;
    std::function<std::vector<kv::NodeId>()> peers;
    // These two must not call the relay. `via` is invalid when the detour ends.
    std::function<std::string(kv::NodeId node)> region_of;
    std::function<void(kv::NodeId peer, kv::NodeId via)> on_detour;
  };

  explicit Relay(Context context) : context_(std::move(context)) {}

  // Once, after the handlers are set.
  void Start() { Tick(); }
  // How many peers are reached through another node.
  size_t detours() const { return detours_.load(std::memory_order_relaxed); }

  void SetHandler(Handler handler) override;
  void SetLostHandler(LostHandler handler) override;
  bool Send(kv::NodeId to, kv::Urgency urgency, std::string frame) override;

 private:
  struct Link {
    std::optional<int64_t> heard_ns;  // the peer's last report
    // Its last report that named this node, or else when this node began to report to it.
    int64_t confirmed_ns = 0;
    bool is_up = false;            // confirmed, and no connection was lost since
    std::set<kv::NodeId> reaches;  // in both directions, by its last report
    kv::NodeId via;                // none: frames go directly
    int64_t bulk_from_ns = 0;      // the detour takes no bulk frames before then
  };

  void Tick() ABSL_LOCKS_EXCLUDED(mu_);
  std::string Report(const std::vector<kv::NodeId>& peers) ABSL_LOCKS_EXCLUDED(mu_);
  // Returns false if the frame is not one of the relay's, or is malformed.
  bool Take(kv::NodeId from, std::string_view frame);
  bool OnReport(kv::NodeId from, std::string_view body) ABSL_LOCKS_EXCLUDED(mu_);
  void OnLost(kv::NodeId peer) ABSL_LOCKS_EXCLUDED(mu_);
  // Chooses the way to each peer, and reports those as lost whose detour has failed.
  void Reroute() ABSL_LOCKS_EXCLUDED(mu_);
  kv::NodeId FindDetour(kv::NodeId to, kv::NodeId current, int64_t now_ns) const
      ABSL_SHARED_LOCKS_REQUIRED(mu_);
  bool IsInThirdRegion(kv::NodeId via, kv::NodeId to) const;
  kv::NodeId DetourTo(kv::NodeId peer) const ABSL_LOCKS_EXCLUDED(mu_);
  bool DetourTakesBulk(kv::NodeId peer) const ABSL_LOCKS_EXCLUDED(mu_);

  const Context context_;
  Handler handler_;
  LostHandler lost_handler_;
  std::atomic<size_t> detours_ = 0;  // saves each frame the lock
  mutable absl::Mutex mu_;
  std::map<kv::NodeId, Link> links_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::server
