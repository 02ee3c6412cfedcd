#include "kv/store/messenger.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/cluster_format.h"
#include "base/log.h"
#include "base/rng.h"
#include "kv/api/codec.h"
#include "kv/cluster/clock_monitor.h"
#include "kv/raft/codec.h"
#include "kv/store/messenger_links.h"
#include "kv/store/raft/frame_bodies.h"

namespace steno::store {
namespace {

// Frames of requests and answers up to this size are urgent.
constexpr size_t kSmallBytesMax = 32 << 10;
// A frame of Raft messages ends with the one that reaches this size: what has arrived is worked on
// while the rest is on its way.
constexpr size_t kRaftFrameBytesTarget = 256 << 10;

enum Kind : uint8_t {
  kRaft = 1,
  kRequest = 2,
  kResponse = 3,
  kWorking = 4,
  kPing = 5,
  kPong = 6,
  kSnapshotChunk = 7,
  kSnapshotAck = 8,
  kReadsFrom = 9,
  kStoreHeartbeat = 10,
  kClosedUpdate = 11,
  kReadLease = 12,
  kRegion = 13,  // empty: a question
};

uint8_t EncodeState(const NodeState& state) {
  return static_cast<uint8_t>((state.disk_full ? 1 : 0) | (state.has_replica ? 2 : 0) |
                              (state.has_leader ? 4 : 0) | (state.draining ? 8 : 0) |
                              (state.recovering ? 16 : 0) | (state.damaged ? 32 : 0) |
                              (state.clock_bad ? 64 : 0));
}

NodeState DecodeState(uint8_t bits) {
  return {.disk_full = (bits & 1) != 0,
          .has_replica = (bits & 2) != 0,
          .has_leader = (bits & 4) != 0,
          .draining = (bits & 8) != 0,
          .recovering = (bits & 16) != 0,
          .damaged = (bits & 32) != 0,
          .clock_bad = (bits & 64) != 0};
}

// A restarted node of release 0.5 uses its features only if its peers announce them: by this bit
// beside the state in a pong, and by these six behind the time in kReadsFrom.
constexpr uint8_t kReadsBundles = 128;
constexpr uint8_t kAllCapabilities = 63;
// In the same byte of kReadsFrom, because that of a pong is full.
constexpr uint8_t kDeclinesLeases = 64;
constexpr uint8_t kStrained = 128;
// What a range counts for in the sum that stands there for what the sender leads.
constexpr uint64_t kRangeBurden = 100;

std::string NewFrame(uint8_t kind, uint8_t version = Messenger::kVersion) {
  ByteWriter w;
  w.U8(version);
  w.U8(kind);
  return w.Take();
}

// Appends may be large, and are of use in their order only. All else must not wait for them.
kv::Urgency UrgencyOf(const raft::Message& message) {
  return message.type == raft::MessageType::kAppend ? kv::Urgency::kBulk : kv::Urgency::kUrgent;
}

kv::BatchResponse Refused(std::string why) {
  return {.result = kv::Refusal(kv::Unavailable{std::move(why)})};
}

// Release 0.5 adds a lead to its clock that shrinks at 1/32 until `end_us`. Returns the time that
// a peer with such a lead has shown, as far as this machine's clock supports it; 0 without a lead.
int64_t FloorOfOldLead(int64_t end_us, int64_t peer_wall_us, int64_t machine_us) {
  constexpr int64_t kLeadDivisor = 32;
  if (end_us <= machine_us) return 0;
  return std::min(peer_wall_us, machine_us + (end_us - machine_us) / kLeadDivisor);
}

bool IsFrameOf(Kind kind, std::string_view frame) {
  return frame.size() > 1 && static_cast<uint8_t>(frame[1]) == kind;
}

}  // namespace

std::vector<RaftMessage> RaftMessagesIn(std::string_view frame) {
  std::vector<RaftMessage> messages;
  if (IsFrameOf(kRaft, frame)) DecodeRaftMessages(frame.substr(2), &messages);
  return messages;
}

std::optional<SnapshotChunk> SnapshotChunkIn(std::string_view frame) {
  return IsFrameOf(kSnapshotChunk, frame) ? DecodeSnapshotChunk(frame.substr(2)) : std::nullopt;
}

Messenger::Messenger(kv::NodeId self, kv::Transport* transport, Executor* executor,
                     hlc::HybridClock* clock, cluster::ClockMonitor* clock_monitor, Rng rng)
    : self_(self),
      life_(rng.Next()),
      transport_(transport),
      executor_(executor),
      clock_(clock),
      clock_monitor_(clock_monitor),
      next_call_(rng.Next() >> 8) {
  SetClusterFormat(static_cast<int64_t>(kOldestServedFormat));
}

void Messenger::Start(MessengerHandlers handlers) {
  handlers_ = std::move(handlers);
  transport_->SetHandler(
      [this](kv::NodeId from, std::string frame) { OnFrame(from, std::move(frame)); });
  transport_->SetLostHandler([this](kv::NodeId peer) {
    {
      absl::MutexLock lock(&mu_);
      if (const auto it = peers_.find(peer); it != peers_.end()) it->second.has_region_now = false;
    }
    GiveUp([peer](const auto& call) { return call.to == peer; });
  });
  Heartbeat();
}

void Messenger::AddPeer(kv::NodeId peer) {
  if (peer == self_) return;
  clock_monitor_->ExpectPeers();
  absl::MutexLock lock(&mu_);
  if (!IsBanned(peer)) peers_.try_emplace(peer);
}

void Messenger::BanPeer(kv::NodeId peer) {
  absl::MutexLock lock(&mu_);
  if (!IsBanned(peer)) banned_.push_back(peer);
  peers_.erase(peer);
}

void Messenger::RemovePeer(kv::NodeId peer) {
  absl::MutexLock lock(&mu_);
  peers_.erase(peer);
}

void Messenger::SetClusterFormat(int64_t format) {
  cluster_format_ = std::max(format, static_cast<int64_t>(kOldestServedFormat));
}

void Messenger::SetReplicaNodes(std::vector<kv::NodeId> nodes) {
  std::erase(nodes, self_);
  absl::MutexLock lock(&mu_);
  replica_nodes_ = std::move(nodes);
}

void Messenger::SendRegionFrame(kv::NodeId to, std::string_view body) {
  transport_->Send(to, kv::Urgency::kUrgent, NewFrame(kRegion).append(body));
}

bool Messenger::IsBanned(kv::NodeId peer) const {
  return std::ranges::find(banned_, peer) != banned_.end();
}

bool Messenger::IsOutdated(kv::NodeId peer) const {
  if (!has_outdated_) return false;
  absl::MutexLock lock(&mu_);
  return std::ranges::count(outdated_, peer) > 0;
}

void Messenger::NoteFormat(kv::NodeId peer, int64_t highest_format) {
  if (highest_format >= cluster_format_) {
    std::erase(outdated_, peer);
  } else if (std::ranges::count(outdated_, peer) == 0) {
    outdated_.push_back(peer);
    peers_[peer].last_heard_ns = 0;
    LOG_WARN(
        "messenger: a node's release is too old for this cluster; upgrade it node={} format={}",
        peer.value(), cluster_format_.load());
  }
  has_outdated_ = !outdated_.empty();
}

bool Messenger::IsReply(std::string_view frame) {
  return IsFrameOf(kResponse, frame);
}

bool Messenger::SendSmallFirst(kv::NodeId to, std::string frame) {
  const bool small = frame.size() <= kSmallBytesMax;
  return transport_->Send(to, small ? kv::Urgency::kUrgent : kv::Urgency::kBulk, std::move(frame));
}

uint64_t Messenger::TimeToTell() {
  return clock_monitor_->Check(*clock_).ok() ? clock_->Now().raw() : 0;
}

Task<std::optional<kv::BatchResponse>> Messenger::Call(kv::NodeId to, kv::BatchRequest request) {
  co_return co_await Begin(to, request).second.GetFuture();
}

Task<std::optional<kv::BatchResponse>> Messenger::CallBriefly(kv::NodeId to,
                                                              kv::BatchRequest request,
                                                              int64_t patience_ns) {
  const auto [id, promise] = Begin(to, request);
  const TimerId timer =
      executor_->PostAfter(patience_ns, [this, call = id] { EndCall(call, std::nullopt); });
  CallResult result = co_await promise.GetFuture();
  executor_->CancelTimer(timer);
  co_return result;
}

std::pair<uint64_t, Promise<Messenger::CallResult>> Messenger::Begin(
    kv::NodeId to, const kv::BatchRequest& request) {
  Promise<CallResult> promise;
  uint64_t id;
  {
    absl::MutexLock lock(&mu_);
    id = next_call_++;
    calls_.emplace(id, PendingCall{to, promise, clock_->clock().MonotonicNs()});
  }
  ByteWriter w(NewFrame(kRequest));
  w.U64(life_);
  w.Varint(id);
  w.U64(TimeToTell());
  w.Bytes(kv::EncodeRequest(request));
  SendCall({.to = to, .id = id, .frame = w.Take()});
  return {id, std::move(promise)};
}

void Messenger::SendCall(UnsentCall call) {
  bool is_first;
  {
    absl::MutexLock lock(&mu_);
    is_first = unsent_.empty();
    unsent_.push_back(std::move(call));
  }
  if (!handlers_.put_off) return SendCalls();
  if (is_first) handlers_.put_off([this] { SendCalls(); });
}

void Messenger::SendCalls() {
  std::vector<UnsentCall> calls;
  {
    absl::MutexLock lock(&mu_);
    calls.swap(unsent_);
  }
  const kv::SendTogether together;
  for (UnsentCall& call : calls) {
    if (!AdmitCall(call.to) || !SendSmallFirst(call.to, std::move(call.frame))) {
      EndCall(call.id, Refused("the node is not reachable"));
    }
  }
}

void Messenger::EndCall(uint64_t id, CallResult result) {
  Promise<CallResult> promise;
  {
    absl::MutexLock lock(&mu_);
    const auto it = calls_.find(id);
    if (it == calls_.end()) return;  // given up, or answered by another copy
    promise = it->second.promise;
    calls_.erase(it);
  }
  promise.Set(std::move(result));
}

void Messenger::SendRaft(kv::NodeId to, const std::vector<RaftMessage>& messages) {
  for (const kv::Urgency urgency : {kv::Urgency::kUrgent, kv::Urgency::kBulk}) {
    std::string frame;
    for (const RaftMessage& message : messages) {
      if (UrgencyOf(message.message) != urgency) continue;
      if (frame.empty()) frame = NewFrame(kRaft, kVersionOfBundles);
      ByteWriter w(std::move(frame));
      w.Varint(message.range.value());
      frame = w.Take();
      raft::EncodeMessage(message.message, &frame);
      if (frame.size() < kRaftFrameBytesTarget) continue;
      transport_->Send(to, urgency, std::exchange(frame, {}));
    }
    if (!frame.empty()) transport_->Send(to, urgency, std::move(frame));
  }
}

void Messenger::SendSnapshotChunk(kv::NodeId to, const SnapshotChunk& chunk) {
  ByteWriter w(NewFrame(kSnapshotChunk));
  w.Varint(chunk.range.value());
  w.Varint(chunk.stream);
  w.Varint(chunk.sequence);
  w.U8(chunk.last);
  w.String(chunk.message);
  w.String(chunk.descriptor);
  w.String(chunk.data);
  transport_->Send(to, kv::Urgency::kBulk, w.Take());
}

void Messenger::SendSnapshotAck(kv::NodeId to, const SnapshotAck& ack) {
  ByteWriter w(NewFrame(kSnapshotAck));
  w.Varint(ack.range.value());
  w.Varint(ack.stream);
  w.Varint(ack.sequence);
  w.U8(ack.accepted);
  transport_->Send(to, kv::Urgency::kUrgent, w.Take());
}

void Messenger::SendStoreHeartbeat(kv::NodeId to, std::string_view heartbeat) {
  transport_->Send(to, kv::Urgency::kUrgent, NewFrame(kStoreHeartbeat).append(heartbeat));
}

void Messenger::SendClosedUpdate(kv::NodeId to, std::string_view update) {
  transport_->Send(to, kv::Urgency::kUrgent, NewFrame(kClosedUpdate).append(update));
}

void Messenger::SendReadLease(kv::NodeId to, std::string_view message) {
  transport_->Send(to, kv::Urgency::kUrgent, NewFrame(kReadLease).append(message));
}

void Messenger::OnFrame(kv::NodeId from, std::string bytes) {
  ByteReader in(bytes);
  uint8_t version;
  uint8_t kind;
  const bool known = in.U8(&version) && (version == kVersion || version == kVersionOfBundles);
  if (known && in.U8(&kind) && Dispatch(from, kind, in.rest())) return;
  absl::MutexLock lock(&mu_);
  ++malformed_frames_;
}

bool Messenger::Dispatch(kv::NodeId from, uint8_t kind, std::string_view body) {
  if (kind != kReadsFrom && IsOutdated(from)) return true;
  switch (kind) {
    case kRaft:
      return OnRaft(from, body);
    case kRequest:
      return OnRequest(from, body);
    case kResponse:
      return OnResponse(from, body);
    case kWorking:
      return OnWorking(body);
    case kPing:
      return OnPing(from, body);
    case kPong:
      return OnPong(from, body);
    case kSnapshotChunk:
      return OnSnapshotChunk(from, body);
    case kSnapshotAck:
      return OnSnapshotAck(from, body);
    case kReadsFrom:
      return OnReadsFrom(from, body);
    case kRegion:
      return OnRegion(from, body);
    case kClosedUpdate:
      if (handlers_.on_closed_update) handlers_.on_closed_update(from, std::string(body));
      return true;
    case kReadLease:
      if (handlers_.on_read_lease) handlers_.on_read_lease(from, std::string(body));
      return true;
    case kStoreHeartbeat:
      if (handlers_.on_store_heartbeat) handlers_.on_store_heartbeat(from, std::string(body));
      return true;
    default:
      return false;
  }
}

bool Messenger::OnRaft(kv::NodeId from, std::string_view body) {
  std::vector<RaftMessage> messages;
  const bool whole = DecodeRaftMessages(body, &messages);
  if (!messages.empty()) handlers_.on_raft(from, std::move(messages));
  return whole;
}

bool Messenger::OnRequest(kv::NodeId from, std::string_view body) {
  ByteReader in(body);
  uint64_t life;
  uint64_t id;
  uint64_t now;
  kv::BatchRequest request;
  if (!in.U64(&life) || !in.Varint(&id) || !in.U64(&now) ||
      !kv::DecodeRequest(in.rest(), &request)) {
    return false;
  }
  auto respond = [this, from, life, id](kv::BatchResponse response) {
    const auto frame_of = [&](const kv::BatchResponse& answer) {
      ByteWriter w(NewFrame(kResponse));
      w.Varint(id);
      w.U64(TimeToTell());
      w.Bytes(kv::EncodeResponse(answer));
      return w.Take();
    };
    std::string frame = frame_of(response);
    const size_t bytes = frame.size();
    {
      absl::MutexLock lock(&mu_);
      served_.End(from, life, id);
    }
    if (SendSmallFirst(from, std::move(frame)) || bytes <= kSmallBytesMax) return;
    // The link may be fine, and the caller would wait for ever.
    response.result =
        kv::Refusal(kv::Ambiguous{"cannot send a reply of " + std::to_string(bytes) + " bytes"});
    SendSmallFirst(from, frame_of(response));
  };
  // First: what is said of the clock of a second copy would be taken for the fate of the first.
  {
    absl::MutexLock lock(&mu_);
    if (!served_.Begin(from, life, id)) return true;
  }
  if (absl::Status status = clock_->Update(kv::Timestamp(now)); !status.ok()) {
    respond(Refused("clock: " + std::string(status.message())));
    return true;
  }
  handlers_.on_request(from, std::move(request), std::move(respond));
  return true;
}

bool Messenger::OnResponse(kv::NodeId from, std::string_view body) {
  ByteReader in(body);
  uint64_t id;
  uint64_t now;
  kv::BatchResponse response;
  if (!in.Varint(&id) || !in.U64(&now) || !kv::DecodeResponse(in.rest(), &response)) return false;
  // An answer from a clock out of bounds cannot be vouched for: all it says is that there was one.
  if (absl::Status status = clock_->Update(kv::Timestamp(now)); !status.ok()) {
    response.result = kv::Refusal(kv::Ambiguous{"clock: " + std::string(status.message())});
  }
  {
    absl::MutexLock lock(&mu_);
    if (const auto peer = peers_.find(from); peer != peers_.end()) {
      peer->second.unanswered_pings = 0;
      if (impatient_) NoteSign(&peer->second);
    }
  }
  EndCall(id, std::move(response));
  return true;
}

bool Messenger::OnWorking(std::string_view body) {
  ByteReader in(body);
  const int64_t now_ns = clock_->clock().MonotonicNs();
  uint64_t id;
  absl::MutexLock lock(&mu_);
  while (in.Varint(&id)) {
    const auto it = calls_.find(id);
    if (it != calls_.end()) it->second.last_sign_ns = now_ns;
  }
  return in.empty();
}

bool Messenger::OnPing(kv::NodeId from, std::string_view body) {
  ByteReader in(body);
  uint64_t sent_ns;
  uint64_t hlc;
  if (!in.U64(&sent_ns) || !in.U64(&hlc) || !in.empty()) return false;
  ByteWriter w(NewFrame(kPong));
  w.U64(sent_ns);
  w.U64(static_cast<uint64_t>(clock_->clock().WallUs()));
  w.U8(EncodeState(handlers_.own_state ? handlers_.own_state() : NodeState()) | kReadsBundles);
  transport_->Send(from, kv::Urgency::kUrgent, w.Take());
  return true;
}

bool Messenger::OnPong(kv::NodeId from, std::string_view body) {
  ByteReader in(body);
  uint64_t sent_ns;
  uint64_t peer_wall_us;
  uint8_t state;
  if (!in.U64(&sent_ns) || !in.U64(&peer_wall_us) || !in.U8(&state) || !in.empty()) return false;
  const int64_t now_ns = clock_->clock().MonotonicNs();
  const int64_t rtt_us = (now_ns - static_cast<int64_t>(sent_ns)) / 1000;
  if (rtt_us < 0) return true;  // of an earlier life of this node
  // The peer read its clock about half of the round trip ago.
  const int64_t offset_us =
      static_cast<int64_t>(peer_wall_us) + rtt_us / 2 - clock_->clock().WallUs();
  const NodeState told = DecodeState(state);
  clock_monitor_->Observe(from, offset_us, rtt_us, now_ns, told.has_replica, !told.clock_bad);
  absl::MutexLock lock(&mu_);
  if (IsBanned(from)) return true;
  PeerStatus& peer = peers_[from];
  const int64_t floor_us = FloorOfOldLead(peer.lead_end_us, static_cast<int64_t>(peer_wall_us),
                                          clock_->clock().MachineUs());
  if (floor_us > 0) clock_->RaiseFloor(floor_us);
  peer.last_heard_ns = now_ns;
  peer.unanswered_pings = 0;
  NoteRoundTrip(rtt_us, &peer);
  NoteSign(&peer);
  peer.state = told;
  return true;
}

bool Messenger::OnReadsFrom(kv::NodeId from, std::string_view body) {
  ByteReader in(body);
  uint64_t reads_from;
  uint8_t flags = 0;
  uint64_t burden = 0;
  uint64_t load = 0;
  uint64_t announced = 0;
  if (!in.U64(&reads_from)) return false;
  // The frame of a release that is too old ends before the format.
  if (!in.U8(&flags) || !in.Varint(&burden) || !in.Varint(&load) || !in.Varint(&announced)) {
    absl::MutexLock lock(&mu_);
    if (!IsBanned(from)) NoteFormat(from, 0);
    return true;
  }
  const auto format =
      static_cast<int64_t>(std::min(announced, static_cast<uint64_t>(kNewestFormat)));
  uint64_t max_offset_us;
  uint64_t lead_end_us;
  std::string_view region;
  uint8_t long_keys_full;
  if (!in.Varint(&max_offset_us) || !in.Varint(&lead_end_us) || !in.String(&region) ||
      !in.U8(&long_keys_full) || lead_end_us > INT64_MAX / 2) {
    return false;
  }
  // Release 0.5 sends no more, and later releases may add fields.
  std::vector<kv::NodeId> slow_links;
  if (!in.empty() && !ReadSlowLinks(&in, &slow_links)) return false;
  uint64_t writers_from = reads_from;
  if (!in.empty() && !in.U64(&writers_from)) return false;
  uint64_t floor_us = 0;
  if (!in.empty() && !in.Varint(&floor_us)) return false;
  if (std::cmp_greater(floor_us, kv::Timestamp::Max().wall_us())) return false;
  clock_monitor_->SetMaxOffsetOf(from, static_cast<int64_t>(max_offset_us));
  clock_monitor_->SetLeads(from, burden > 0);
  absl::MutexLock lock(&mu_);
  if (IsBanned(from)) return true;
  if (floor_us > 0) clock_->RaiseFloor(static_cast<int64_t>(floor_us));
  NoteFormat(from, format);
  PeerStatus& peer = peers_[from];
  NoteSign(&peer);
  peer.lead_end_us = static_cast<int64_t>(lead_end_us);
  peer.long_keys_full = long_keys_full != 0;
  peer.slow_links = std::move(slow_links);
  peer.region = region;
  peer.has_region_now = true;
  peer.reads_from = kv::Timestamp(reads_from);
  peer.writers_from = kv::Timestamp(writers_from);
  peer.reads_newest_format = format == static_cast<int64_t>(kNewestFormat);
  peer.declines_leases = (flags & kDeclinesLeases) != 0;
  peer.strained = (flags & kStrained) != 0;
  if (burden >= load) {
    peer.leads = {.ranges = static_cast<uint32_t>((burden - load) / kRangeBurden),
                  .load = static_cast<uint32_t>(load)};
  }
  return true;
}

bool Messenger::OnSnapshotChunk(kv::NodeId from, std::string_view body) {
  std::optional<SnapshotChunk> chunk = DecodeSnapshotChunk(body);
  if (!chunk.has_value()) return false;
  handlers_.on_snapshot_chunk(from, *std::move(chunk));
  return true;
}

bool Messenger::OnSnapshotAck(kv::NodeId from, std::string_view body) {
  ByteReader in(body);
  uint64_t range;
  uint8_t accepted;
  SnapshotAck ack;
  if (!in.Varint(&range) || !in.Varint(&ack.stream) || !in.Varint(&ack.sequence) ||
      !in.U8(&accepted) || !in.empty()) {
    return false;
  }
  ack.range = kv::RangeId(range);
  ack.accepted = accepted == 1;
  handlers_.on_snapshot_ack(from, ack);
  return true;
}

// Once a second: pings every peer, tells callers which of their requests are being worked on, and
// gives up calls that nobody works on.
void Messenger::Heartbeat() {
  // Where nothing is sent nobody else looks at the clock.
  (void)TimeToTell();
  const int64_t now_ns = clock_->clock().MonotonicNs();
  std::vector<std::pair<kv::NodeId, std::string>> frames;
  const kv::Timestamp reads_from = handlers_.reads_from ? handlers_.reads_from() : kv::Timestamp();
  const kv::Timestamp writers_from = handlers_.writers_from ? handlers_.writers_from() : reads_from;
  const NodeState state = handlers_.own_state ? handlers_.own_state() : NodeState();
  const cluster::Share& leads = state.leads;
  {
    absl::MutexLock lock(&mu_);
    clock_monitor_->SetPeerCount(peers_.size());
    for (auto& [peer, status] : peers_) NotePing(now_ns, &status);
    for (const auto& [peer, status] : peers_) {
      frames.emplace_back(peer, PingFrame(now_ns));
      if (reads_from.empty()) continue;
      ByteWriter reads(NewFrame(kReadsFrom));
      reads.U64(reads_from.raw());
      reads.U8(kAllCapabilities | (state.declines_leases ? kDeclinesLeases : 0) |
               (state.strained ? kStrained : 0));
      reads.Varint(uint64_t{leads.ranges} * kRangeBurden + leads.load);
      reads.Varint(leads.load);
      reads.Varint(static_cast<uint64_t>(kNewestFormat));
      reads.Varint(static_cast<uint64_t>(clock_->max_offset_us()));
      reads.Varint(0);  // no lead of release 0.5
      reads.String(region_);
      reads.U8(state.long_keys_full ? 1 : 0);
      WriteSlowLinks(peers_, &reads);
      reads.U64(writers_from.raw());
      reads.Varint(static_cast<uint64_t>(clock_->clock().FloorUs()));
      frames.emplace_back(peer, reads.Take());
    }
    for (const auto& [peer, ids] : served_.UnderWay()) {
      ByteWriter w(NewFrame(kWorking));
      for (uint64_t id : ids) w.Varint(id);
      frames.emplace_back(peer, w.Take());
    }
  }
  const kv::SendTogether together;
  for (auto& [peer, frame] : frames) {
    transport_->Send(peer, kv::Urgency::kUrgent, std::move(frame));
  }
  GiveUp([now_ns](const auto& call) { return now_ns - call.last_sign_ns >= kSilenceNs; });
  GiveUpUnresponsivePeers();
  if (impatient_) {
    executor_->PostAfter(kPongPatienceNs, [this, now_ns] { GiveUpSilentPeers(now_ns); });
  }
  executor_->PostAfter(kPingIntervalNs, [this] { Heartbeat(); });
}

std::string Messenger::PingFrame(int64_t now_ns) const {
  ByteWriter w(NewFrame(kPing));
  w.U64(static_cast<uint64_t>(now_ns));
  w.U64(clock_->Latest().raw());
  return w.Take();
}

std::map<kv::NodeId, PeerStatus> Messenger::Peers() const {
  const int64_t now_ns = clock_->clock().MonotonicNs();
  absl::MutexLock lock(&mu_);
  std::map<kv::NodeId, PeerStatus> peers = peers_;
  for (const kv::NodeId node : replica_nodes_) {
    if (!IsBanned(node)) peers.try_emplace(node);
  }
  for (auto& [peer, status] : peers) {
    status.alive = status.last_heard_ns != 0 && now_ns - status.last_heard_ns < kAliveNs;
    if (status.has_slow_link) status.slow_links.push_back(self_);
  }
  return peers;
}

uint64_t Messenger::malformed_frames() const {
  absl::MutexLock lock(&mu_);
  return malformed_frames_;
}

}  // namespace steno::store
