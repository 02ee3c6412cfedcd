// Messenger: what nodes say to each other, over a Transport that may lose, repeat and reorder.
//
//   Call ─Request(life, id)─► peer: executes ──Response(id)──► Future
//                               │ while it works: Working(ids), every second
//   to all, every second: ReadsFrom(time)
//   SendRaft ──Raft──► peer's store        Ping ──► Pong: clock offset, liveness
//
// A call has no fixed time limit, because a request may wait for locks as long as its statement
// does. Instead the peer keeps telling that it works on it; a call that hears nothing for
// kSilenceNs, or whose peer the transport has lost, is given up with nullopt: no answer, nothing
// known about its effect. A lost region may close no connection, so with SetImpatient a peer is
// also given up if it leaves a ping unanswered for kPongPatienceNs, until it is heard again.
// In any case a peer that has answered nothing for two pings is unresponsive: its calls end, and
// new ones are refused until it answers. Otherwise each range that it led would cost another wait.
//
// Every request and response carries its sender's hybrid time, which the receiver's clock takes in.
// A node whose own clock is bad tells no time (zero): a little too much of it would be taken in.
// A peer whose clock is too far ahead is refused as a client and ignored as a server, but its Raft
// messages pass: it goes on replicating.
//
// Thread-safe. Frames begin with a version and a kind (docs/format.md); malformed ones are dropped
// and counted.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_map.h"
#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/messages.h"
#include "kv/api/transport.h"
#include "kv/cluster/leader_spread.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/raft/types.h"
#include "kv/store/served_requests.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno {
class Rng;
}

namespace steno::cluster {
class ClockMonitor;
}  // namespace steno::cluster

namespace steno::store {

struct RaftMessage {
  kv::RangeId range;
  raft::Message message;
};

// A piece of a snapshot on its way to a replica.
struct SnapshotChunk {
  kv::RangeId range;
  uint64_t stream = 0;    // unique per sender
  uint64_t sequence = 0;  // from 0
  bool last = false;
  std::string message;     // the encoded raft message that the data belongs to
  std::string descriptor;  // the encoded range::RangeDescriptor of the state
  std::string data;
};
// The receiver took chunk `sequence`, or gave the stream up.
struct SnapshotAck {
  kv::RangeId range;
  uint64_t stream = 0;
  uint64_t sequence = 0;
  bool accepted = false;
};

// What a frame carries for replicas, for those who watch a transport; nothing for other frames.
std::vector<RaftMessage> RaftMessagesIn(std::string_view frame);
std::optional<SnapshotChunk> SnapshotChunkIn(std::string_view frame);

// What a node tells its peers of itself with every Pong.
struct NodeState {
  bool disk_full = false;    // takes no commands
  bool has_replica = false;  // of some range
  bool has_leader = false;   // its replica of the first range leads, or has heard from who does
  bool draining = false;
  // One of its ranges lacks a voter that is up to date.
  bool recovering = false;
  bool damaged = false;    // data is lost on its disk; see damage_watch.h
  bool clock_bad = false;  // cannot be relied on, or not yet after a restart
  cluster::Share leads;    // told by ReadsFrom
  // These three are told by ReadsFrom too; see PeerStatus.
  bool long_keys_full = false;
  bool declines_leases = false;
  bool strained = false;
  // These two are only for operators; see policies/impairment.h.
  bool disk_slow = false;
  std::vector<kv::NodeId> lossy_peers = {};
  friend bool operator==(const NodeState&, const NodeState&) = default;
};

// Where arriving messages go. Called on any thread.
struct MessengerHandlers {
  std::function<void(kv::NodeId from, kv::BatchRequest,
                     absl::AnyInvocable<void(kv::BatchResponse)> done)>
      on_request;
  // Messages that have travelled together.
  std::function<void(kv::NodeId from, std::vector<RaftMessage> messages)> on_raft;
  std::function<void(kv::NodeId from, SnapshotChunk chunk)> on_snapshot_chunk;
  std::function<void(kv::NodeId from, SnapshotAck ack)> on_snapshot_ack;
  // See store_heartbeats.h. May be empty.
  std::function<void(kv::NodeId from, std::string heartbeat)> on_store_heartbeat;
  // See closed_times.h. May be empty.
  std::function<void(kv::NodeId from, std::string update)> on_closed_update;
  // See read_lease_broker.h. May be empty.
  std::function<void(kv::NodeId from, std::string message)> on_read_lease;
  // Called once a second for an unresponsive peer. May be empty.
  std::function<void(kv::NodeId peer)> on_unresponsive;
  // This node's state, for its pings. May be empty.
  std::function<NodeState()> own_state;
  // No transaction of this node reads below it, now or later. May be empty.
  std::function<kv::Timestamp()> reads_from;
  // The same without read-only transactions. May be empty.
  std::function<kv::Timestamp()> writers_from;
  // See StoreOptions: requests of one moment leave together. May be empty.
  std::function<void(Work work)> put_off;
};

struct PeerStatus {
  bool alive = false;         // answered a ping within kAliveNs
  int64_t last_heard_ns = 0;  // 0: never
  NodeState state;            // as of then
  kv::Timestamp reads_from;   // what its transactions read at or above; zero: it has not said so
  // The same without read-only transactions, unless it runs release 0.5.
  kv::Timestamp writers_from;
  // It can follow if the cluster is finalized. False for a node of the previous release.
  bool reads_newest_format = false;
  std::optional<cluster::Share> leads;  // as it said last
  int64_t lead_end_us = 0;              // of the clock lead of release 0.5
  bool long_keys_full = false;          // see storage::Engine::TakesLongKeys
  // It sheds its leases, or may not persist its vote before an election times out.
  bool declines_leases = false;
  bool strained = false;  // see Impairment::is_strained
  // A bit for each ping, the newest lowest: its pong was late or lost. An outage counts once.
  uint64_t late_pongs = 0;
  bool has_timely_pong = false;  // for the last ping
  // Its last pong was lost, or took too long for a leader to keep a lease over this link.
  bool has_slow_link = false;
  // The nodes to which it reports such a link. Peers() adds this node if has_slow_link is set.
  std::vector<kv::NodeId> slow_links;
  std::optional<int64_t> usual_round_trip_us;
  int64_t pinged_ns = 0;
  int64_t missed_ping_ns = 0;         // when one was last found unanswered; 0: never
  int64_t flaps_until_ns = 0;         // it has fallen silent repeatedly, and is likely to again
  std::string region;                 // empty: it has none, or has not told yet
  bool has_region_now = false;        // it has told it since a connection was last lost
  int64_t ask_region_ns = INT64_MIN;  // not before then
  kv::NodeId via;                     // the node that forwards frames to it, if any
  int64_t last_sign_ns = 0;           // of a pong, a report or a reply
  bool is_given_up = false;           // see Messenger::SetImpatient
  int64_t unanswered_pings = 0;       // sent since its last pong or reply
  int64_t probe_ns = INT64_MIN;       // no extra ping before then
  // The last ping may still be in flight. Pings are counted, because this node may have paused.
  bool IsUnresponsive() const { return unanswered_pings > 2; }
  // Whether to give it data.
  bool CanTakeWrites() const {
    return alive && !state.disk_full && !state.draining && !state.damaged;
  }
  // Whether it could serve at once if it led.
  bool MayLead() const { return alive && !state.draining && !state.damaged && !state.clock_bad; }
};

class Messenger {
 public:
  // Versions of frames: Raft frames, which may hold several messages, are sent in the second.
  static constexpr uint8_t kVersion = 3;
  static constexpr uint8_t kVersionOfBundles = 4;
  static constexpr int64_t kPingIntervalNs = 1'000'000'000;
  static constexpr int64_t kSilenceNs = 3'000'000'000;
  static constexpr int64_t kAliveNs = 3'500'000'000;
  // A node that is silent for so long has lost its leases.
  static constexpr int64_t kPongPatienceNs = 700'000'000;

  // Whether the frame answers a request.
  static bool IsReply(std::string_view frame);

  // All pointers outlive the messenger. `rng` makes call ids of different lives of a node differ,
  // so that a late answer to an earlier process is no answer to this one, and names this life.
  Messenger(kv::NodeId self, kv::Transport* transport, Executor* executor, hlc::HybridClock* clock,
            cluster::ClockMonitor* clock_monitor, Rng rng);

  // Once, before any traffic.
  void Start(MessengerHandlers handlers);
  // Peers that are pinged and reported; grows as nodes join.
  void AddPeer(kv::NodeId peer);
  void RemovePeer(kv::NodeId peer);
  // Like RemovePeer, but the node never becomes a peer again, even if it speaks.
  void BanPeer(kv::NodeId peer);
  // Frames of a node whose release cannot read this format are dropped, so that it counts as down
  // until it is upgraded. Joining cannot refuse it, because it does not tell its release there.
  // The bound is never below kOldestServedFormat.
  void SetClusterFormat(int64_t format);
  // The nodes that range descriptors name. Peers() reports them even if they were never added:
  // after a restart of all nodes, nothing else remembers one that stays down.
  void SetReplicaNodes(std::vector<kv::NodeId> nodes);

  // This node's region, which it tells its peers.
  void SetRegion(std::string region);
  // From now on the transport reaches `peer` through `via`; directly if that is invalid.
  void SetDetour(kv::NodeId peer, kv::NodeId via);
  // Whether calls to a peer that misses a ping end at once.
  void SetImpatient(bool impatient) { impatient_ = impatient; }

  // nullopt: no answer; it may be executed still. Unavailable also where it could not be sent.
  // Ambiguous: an answer by a clock out of bounds came.
  Task<std::optional<kv::BatchResponse>> Call(kv::NodeId to, kv::BatchRequest request);
  // The same, with no answer after `patience_ns`.
  Task<std::optional<kv::BatchResponse>> CallBriefly(kv::NodeId to, kv::BatchRequest request,
                                                     int64_t patience_ns);
  // The messages of a round travel together, in their order where that counts.
  void SendRaft(kv::NodeId to, const std::vector<RaftMessage>& messages);
  void SendSnapshotChunk(kv::NodeId to, const SnapshotChunk& chunk);
  void SendSnapshotAck(kv::NodeId to, const SnapshotAck& ack);
  void SendStoreHeartbeat(kv::NodeId to, std::string_view heartbeat);
  void SendClosedUpdate(kv::NodeId to, std::string_view update);
  void SendReadLease(kv::NodeId to, std::string_view message);

  std::map<kv::NodeId, PeerStatus> Peers() const;
  // `node` may be this one. Empty if it has no region, or has not told it yet.
  std::string RegionOf(kv::NodeId node) const;
  // For rows that are bound to regions. A peer may have restarted elsewhere, so after a lost
  // connection this is empty, and asks the peer.
  std::string ConfirmedRegionOf(kv::NodeId peer);
  // Whether frames to `peer` pass through a node outside the goal's regions.
  bool DetoursOutside(const kv::PlacementGoal& goal, kv::NodeId peer);
  uint64_t malformed_frames() const;

 private:
  using CallResult = std::optional<kv::BatchResponse>;
  struct PendingCall {
    kv::NodeId to;
    Promise<CallResult> promise;
    int64_t last_sign_ns;
  };

  struct UnsentCall {
    kv::NodeId to;
    uint64_t id;
    std::string frame;
  };

  // Sends the request; its id, and what gets the answer.
  std::pair<uint64_t, Promise<CallResult>> Begin(kv::NodeId to, const kv::BatchRequest& request);
  void SendCall(UnsentCall call);
  void SendCalls();
  // Whoever made the call goes on, if he waits still.
  void EndCall(uint64_t id, CallResult result);
  bool IsBanned(kv::NodeId peer) const ABSL_SHARED_LOCKS_REQUIRED(mu_);
  bool IsOutdated(kv::NodeId peer) const;
  void NoteFormat(kv::NodeId peer, int64_t highest_format) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Small frames do not wait behind large ones.
  bool SendSmallFirst(kv::NodeId to, std::string frame);
  // This node's hybrid time for a message, raw; 0 while its clock is bad.
  uint64_t TimeToTell();
  void OnFrame(kv::NodeId from, std::string bytes);
  bool Dispatch(kv::NodeId from, uint8_t kind, std::string_view body);
  bool OnRaft(kv::NodeId from, std::string_view body);
  bool OnRequest(kv::NodeId from, std::string_view body);
  bool OnResponse(kv::NodeId from, std::string_view body);
  bool OnWorking(std::string_view body);
  bool OnPing(kv::NodeId from, std::string_view body);
  bool OnPong(kv::NodeId from, std::string_view body);
  void SendRegionFrame(kv::NodeId to, std::string_view body);
  bool OnRegion(kv::NodeId from, std::string_view body);
  bool OnReadsFrom(kv::NodeId from, std::string_view body);
  bool OnSnapshotChunk(kv::NodeId from, std::string_view body);
  bool OnSnapshotAck(kv::NodeId from, std::string_view body);
  void Heartbeat();
  void NoteSign(PeerStatus* peer) const;
  std::string PingFrame(int64_t now_ns) const;
  // Pings a peer for which it returns false, so that the caller's retry finds it if it is back.
  bool AdmitCall(kv::NodeId peer);
  void GiveUpUnresponsivePeers();
  void GiveUpSilentPeers(int64_t pinged_ns);
  void GiveUp(absl::FunctionRef<bool(const PendingCall&)> hopeless);

  const kv::NodeId self_;
  const uint64_t life_;
  kv::Transport* const transport_;
  Executor* const executor_;
  hlc::HybridClock* const clock_;
  cluster::ClockMonitor* const clock_monitor_;
  MessengerHandlers handlers_;

  mutable absl::Mutex mu_;
  uint64_t next_call_ ABSL_GUARDED_BY(mu_);
  absl::flat_hash_map<uint64_t, PendingCall> calls_ ABSL_GUARDED_BY(mu_);
  std::vector<UnsentCall> unsent_ ABSL_GUARDED_BY(mu_);  // those of this moment
  ServedRequests served_ ABSL_GUARDED_BY(mu_);
  std::map<kv::NodeId, PeerStatus> peers_ ABSL_GUARDED_BY(mu_);
  std::vector<kv::NodeId> replica_nodes_ ABSL_GUARDED_BY(mu_);
  std::vector<kv::NodeId> banned_ ABSL_GUARDED_BY(mu_);
  std::atomic<int64_t> cluster_format_;
  std::vector<kv::NodeId> outdated_ ABSL_GUARDED_BY(mu_);
  std::atomic<bool> has_outdated_ = false;  // saves each frame the lock
  std::string region_ ABSL_GUARDED_BY(mu_);
  std::atomic<bool> impatient_ = false;
  uint64_t malformed_frames_ ABSL_GUARDED_BY(mu_) = 0;
};

}  // namespace steno::store
