#include "sim/network.h"

#include <algorithm>
#include <utility>

#include "kv/store/messenger.h"

namespace steno::sim {
namespace {

constexpr uint64_t kPerMille = 1000;

}  // namespace

class SimNetwork::End : public kv::Transport {
 public:
  End(SimNetwork* network, kv::NodeId self, std::shared_ptr<Attached> attached)
      : network_(network), self_(self), attached_(std::move(attached)) {}

  void SetHandler(Handler handler) override { attached_->handler = std::move(handler); }
  void SetLostHandler(LostHandler handler) override {
    attached_->lost_handler = std::move(handler);
  }
  bool Send(kv::NodeId to, kv::Urgency urgency, std::string frame) override {
    return network_->Send({self_, to, urgency}, attached_->process, std::move(frame));
  }

 private:
  SimNetwork* const network_;
  const kv::NodeId self_;
  const std::shared_ptr<Attached> attached_;
};

std::unique_ptr<kv::Transport> SimNetwork::Attach(kv::NodeId node, ProcessId process) {
  auto attached = std::make_shared<Attached>();
  attached->process = process;
  ends_[node] = attached;
  return std::make_unique<End>(this, node, std::move(attached));
}

void SimNetwork::Detach(kv::NodeId node) {
  ends_.erase(node);
  for (const auto& [peer, end] : ends_) TellLost(peer, node);
}

void SimNetwork::TellLost(kv::NodeId from, kv::NodeId to) {
  ++counters_.connections_lost;
  const std::shared_ptr<Attached>& end = ends_.at(from);
  scheduler_->At(scheduler_->now_ns() + weather_.delay_min_us * kNsPerUs, end->process, [end, to] {
    if (end->lost_handler) end->lost_handler(to);
  });
}

bool SimNetwork::Send(const Stream& stream, ProcessId process, std::string frame) {
  const auto [from, to, urgency] = stream;
  if (!scheduler_->alive(process)) return true;
  scheduler_->Trace(frame);
  if (!ends_.contains(to)) return false;
  if (std::ssize(frame) > reply_bytes_max_ && store::Messenger::IsReply(frame)) {
    on_refused_("a reply of " + std::to_string(frame.size()) + " bytes does not fit into a frame");
    return false;
  }
  if (rng_.Chance(weather_.loss, kPerMille)) {
    ++counters_.lost;
    if (rng_.Chance(1, 10)) TellLost(from, to);
    return true;
  }
  if (rng_.Chance(weather_.repeat, kPerMille)) {
    ++counters_.repeated;
    Launch(stream, frame);
  }
  Launch(stream, std::move(frame));
  return true;
}

int64_t SimNetwork::DistanceNs(kv::NodeId from, kv::NodeId to) const {
  const size_t a = from.value() % round_trips_us_.size();
  const size_t b = to.value() % round_trips_us_.size();
  return a == b ? 0 : round_trips_us_[0 + 1 + 2 - a - b] * kNsPerUs / 2;
}

void SimNetwork::Launch(const Stream& stream, std::string frame) {
  int64_t at_ns =
      scheduler_->now_ns() + rng_.Between(weather_.delay_min_us, weather_.delay_max_us) * kNsPerUs;
  const auto [from, to, urgency] = stream;
  at_ns += DistanceNs(from, to);
  if (const auto delay = delays_ns_.find({from, to}); delay != delays_ns_.end()) {
    at_ns += delay->second;
  }
  int64_t& last_ns = last_arrival_ns_[stream];
  if (rng_.Chance(weather_.reorder, kPerMille)) {
    // Late by as much again as the slowest frame: those behind it overtake it.
    at_ns += rng_.Between(0, 4 * weather_.delay_max_us) * kNsPerUs;
    ++counters_.overtaken;
  } else {
    last_ns = at_ns = std::max(at_ns, last_ns);
  }
  scheduler_->At(at_ns, kWorld, [this, stream, frame = std::move(frame)]() mutable {
    Arrive(std::get<0>(stream), std::get<1>(stream), std::move(frame));
  });
}

void SimNetwork::Unclog(kv::NodeId node) {
  clogged_.erase(node);
  Release();
}

void SimNetwork::UnclogAll() {
  clogged_.clear();
  Release();
}

void SimNetwork::Release() {
  // Frames that still have to wait come back to `held_`.
  for (Frame& frame : std::exchange(held_, {})) {
    Arrive(frame.from, frame.to, std::move(frame.bytes));
  }
}

void SimNetwork::Arrive(kv::NodeId from, kv::NodeId to, std::string frame) {
  if (cut_.contains({from, to})) {
    ++counters_.cut;
    return;
  }
  if (clogged_.contains(from) || clogged_.contains(to)) {
    ++counters_.held;
    held_.push_back({from, to, std::move(frame)});
    return;
  }
  const auto it = ends_.find(to);
  if (it == ends_.end() || !it->second->handler) return;
  ++counters_.delivered;
  counters_.delivered_bytes += frame.size();
  if (observer_) observer_(to, frame);
  // As work of the receiver, so that a paused one gets it when it goes on.
  scheduler_->At(scheduler_->now_ns(), it->second->process,
                 [end = it->second, from, frame = std::move(frame)]() mutable {
                   end->handler(from, std::move(frame));
                 });
}

}  // namespace steno::sim
