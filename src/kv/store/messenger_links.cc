#include "kv/store/messenger_links.h"

#include <algorithm>
#include <utility>

#include "kv/raft/config.h"
#include "kv/store/messenger.h"

namespace steno::store {

void NotePing(int64_t now_ns, PeerStatus* peer) {
  constexpr int64_t kFlappingNs = 30'000'000'000;
  const bool was_timely = std::exchange(peer->has_timely_pong, false);
  if (peer->last_heard_ns != 0 && peer->unanswered_pings <= 1) {
    peer->late_pongs = peer->late_pongs << 1 | (was_timely ? 0 : 1);
  }
  ++peer->unanswered_pings;
  const int64_t previous_ns = std::exchange(peer->pinged_ns, now_ns);
  if (peer->last_heard_ns < previous_ns) peer->has_slow_link = true;
  if (peer->last_heard_ns == 0 || peer->last_heard_ns >= previous_ns) return;
  const int64_t missed_ns = std::exchange(peer->missed_ping_ns, now_ns);
  if (missed_ns != 0 && peer->last_heard_ns >= missed_ns && now_ns - missed_ns < kFlappingNs) {
    peer->flaps_until_ns = now_ns + kFlappingNs;
  }
}

void NoteRoundTrip(int64_t rtt_us, PeerStatus* peer) {
  // TCP turns a lost packet into a delay of at least its retransmission timeout.
  constexpr int64_t kRetransmissionUs = 200'000;
  // So that a longer route becomes the usual one.
  constexpr int64_t kRiseUs = 2'000;
  const int64_t usual_us = peer->usual_round_trip_us.value_or(rtt_us);
  if (rtt_us < usual_us + kRetransmissionUs) peer->has_timely_pong = true;
  peer->usual_round_trip_us = std::min(rtt_us, usual_us + kRiseUs);
  const int64_t slow_ns = raft::Config().LeaseRoundTripMaxNs();  // with hysteresis, for jitter
  peer->has_slow_link = rtt_us * 1000 > (peer->has_slow_link ? slow_ns * 3 / 4 : slow_ns);
}

void WriteSlowLinks(const std::map<kv::NodeId, PeerStatus>& peers, ByteWriter* out) {
  const auto is_slow = [](const auto& peer) { return peer.second.has_slow_link; };
  out->Varint(static_cast<uint64_t>(std::ranges::count_if(peers, is_slow)));
  for (const auto& peer : peers) {
    if (is_slow(peer)) out->Varint(peer.first.value());
  }
}

bool ReadSlowLinks(ByteReader* in, std::vector<kv::NodeId>* nodes) {
  uint64_t count = 0;
  if (!in->Varint(&count)) return false;
  for (; count > 0; --count) {
    uint64_t node = 0;
    if (!in->Varint(&node) || node > UINT32_MAX) return false;
    nodes->emplace_back(static_cast<uint32_t>(node));
  }
  return true;
}

}  // namespace steno::store
