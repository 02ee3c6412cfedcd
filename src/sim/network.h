// SimNetwork: frames between simulated machines, which may be lost, late, repeated, overtaken, cut
// off each way on its own, or held up.
//
// A node that is down is told of as lost, and so is now and then one that a frame to it was lost
// on: its other frames have arrived.
//
// A frame belongs to nobody while it travels: it arrives after its sender has crashed, and at the
// next life of its receiver. Each stream is in order unless `reorder` says otherwise.
// Thread-compatible.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "kv/api/limits.h"
#include "kv/api/transport.h"
#include "net/link/frame.h"
#include "sim/scheduler.h"

namespace steno::sim {

// Per mille where it says so.
struct NetworkWeather {
  int64_t delay_min_us = 200;
  int64_t delay_max_us = 1'500;
  uint64_t loss = 0;
  uint64_t repeat = 0;
  uint64_t reorder = 0;
};

// Nodes are spread over three regions in turn. Element i is the round trip between the two regions
// other than i. It adds to the weather's delay, and stays when the faults end.
using RegionRoundTripsUs = std::array<int64_t, 3>;

struct NetworkCounters {
  uint64_t delivered = 0;
  uint64_t delivered_bytes = 0;
  uint64_t lost = 0;
  uint64_t connections_lost = 0;
  uint64_t cut = 0;
  uint64_t repeated = 0;
  uint64_t overtaken = 0;
  uint64_t held = 0;
};

// A link's largest frame, in pages of a scan.
inline constexpr int64_t kPagesPerFrame = link::kFrameBytesMax / kScanPageBytes;

class SimNetwork {
 public:
  SimNetwork(SimScheduler* scheduler, Rng rng) : scheduler_(scheduler), rng_(rng) {}

  // The transport of a new life of `node`; replaces the one of the life before, which must not send
  // any more. Must not outlive the network.
  std::unique_ptr<kv::Transport> Attach(kv::NodeId node, ProcessId process);
  void Detach(kv::NodeId node);

  void SetWeather(const NetworkWeather& weather) { weather_ = weather; }
  void SetDistances(const RegionRoundTripsUs& round_trips) { round_trips_us_ = round_trips; }
  // Frames from `from` to `to` take so much longer from now on, and stay in order.
  void SetDelay(kv::NodeId from, kv::NodeId to, int64_t ns) { delays_ns_[{from, to}] = ns; }
  void EndDelays() { delays_ns_.clear(); }
  // A larger reply is refused, as by a link, and reported to `on_refused`. Other frames are as
  // large as their writes, which workloads do not scale down.
  void LimitReplies(int64_t bytes_max, std::function<void(std::string)> on_refused) {
    reply_bytes_max_ = bytes_max;
    on_refused_ = std::move(on_refused);
  }
  // `observer` sees each frame that is delivered from now on; null: nobody does.
  void Observe(std::function<void(kv::NodeId to, std::string_view frame)> observer) {
    observer_ = std::move(observer);
  }
  // Frames from `from` to `to` are lost from now on, those under way too.
  void Cut(kv::NodeId from, kv::NodeId to) { cut_[{from, to}] = true; }
  void Mend(kv::NodeId from, kv::NodeId to) { cut_.erase({from, to}); }
  // Frames to and from `node` wait from now on, those under way too, until it is unclogged.
  void Clog(kv::NodeId node) { clogged_.insert(node); }
  // What waited for this arrives, in the order in which it would have.
  void Unclog(kv::NodeId node);
  void UnclogAll();
  void MendAll() { cut_.clear(); }
  // Whether a call and its answer would get through now.
  bool Connects(kv::NodeId a, kv::NodeId b) const {
    return !cut_.contains({a, b}) && !cut_.contains({b, a}) && !clogged_.contains(a) &&
           !clogged_.contains(b);
  }

  const NetworkCounters& counters() const { return counters_; }

 private:
  class End;
  struct Attached {
    ProcessId process = kWorld;
    kv::Transport::Handler handler;
    kv::Transport::LostHandler lost_handler;
  };
  struct Frame {
    kv::NodeId from;
    kv::NodeId to;
    std::string bytes;
  };
  using Stream = std::tuple<kv::NodeId, kv::NodeId, kv::Urgency>;

  bool Send(const Stream& stream, ProcessId process, std::string frame);
  int64_t DistanceNs(kv::NodeId from, kv::NodeId to) const;
  void TellLost(kv::NodeId from, kv::NodeId to);
  void Launch(const Stream& stream, std::string frame);
  void Arrive(kv::NodeId from, kv::NodeId to, std::string frame);
  void Release();

  SimScheduler* const scheduler_;
  Rng rng_;
  NetworkWeather weather_;
  RegionRoundTripsUs round_trips_us_ = {};
  int64_t reply_bytes_max_ = INT64_MAX;
  std::function<void(std::string)> on_refused_;
  std::function<void(kv::NodeId, std::string_view)> observer_;
  std::map<kv::NodeId, std::shared_ptr<Attached>> ends_;
  std::map<std::pair<kv::NodeId, kv::NodeId>, bool> cut_;
  std::map<std::pair<kv::NodeId, kv::NodeId>, int64_t> delays_ns_;
  std::set<kv::NodeId> clogged_;
  std::vector<Frame> held_;  // in the order of their arrival
  std::map<Stream, int64_t> last_arrival_ns_;
  NetworkCounters counters_;
};

}  // namespace steno::sim
