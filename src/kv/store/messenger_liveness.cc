// When the Messenger stops waiting for a peer.
#include <algorithm>
#include <map>
#include <vector>

#include "kv/store/messenger.h"

namespace steno::store {

void Messenger::NoteSign(PeerStatus* peer) const {
  peer->last_sign_ns = clock_->clock().MonotonicNs();
  peer->is_given_up = false;
}

bool Messenger::AdmitCall(kv::NodeId peer) {
  constexpr int64_t kProbeEveryNs = 100'000'000;
  int64_t now_ns = 0;
  {
    absl::MutexLock lock(&mu_);
    const auto found = peers_.find(peer);
    if (found == peers_.end()) return true;
    PeerStatus& status = found->second;
    if (!status.IsUnresponsive() && !(impatient_ && status.is_given_up)) return true;
    now_ns = clock_->clock().MonotonicNs();
    if (now_ns < status.probe_ns) return false;
    status.probe_ns = now_ns + kProbeEveryNs;
  }
  transport_->Send(peer, kv::Urgency::kUrgent, PingFrame(now_ns));
  return false;
}

void Messenger::GiveUpUnresponsivePeers() {
  for (const auto& [peer, status] : Peers()) {
    if (!status.IsUnresponsive()) continue;
    GiveUp([to = peer](const auto& call) { return call.to == to; });
    if (handlers_.on_unresponsive) handlers_.on_unresponsive(peer);
  }
}

void Messenger::GiveUpSilentPeers(int64_t pinged_ns) {
  std::vector<kv::NodeId> silent;
  {
    absl::MutexLock lock(&mu_);
    for (auto& [peer, status] : peers_) {
      if (status.pinged_ns != pinged_ns || status.last_sign_ns >= pinged_ns) continue;
      status.is_given_up = true;
      silent.push_back(peer);
    }
  }
  if (silent.empty()) return;
  GiveUp([&silent](const auto& call) { return std::ranges::count(silent, call.to) > 0; });
}

void Messenger::GiveUp(absl::FunctionRef<bool(const PendingCall&)> hopeless) {
  // By id, so that a simulated run repeats.
  std::map<uint64_t, Promise<CallResult>> given_up;
  {
    absl::MutexLock lock(&mu_);
    absl::erase_if(calls_, [&](const auto& call) {
      if (!hopeless(call.second)) return false;
      given_up.emplace(call.first, call.second.promise);
      return true;
    });
  }
  for (const auto& [id, promise] : given_up) promise.Set(std::nullopt);
}

}  // namespace steno::store
