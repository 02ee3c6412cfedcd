// Stores for tests, on virtual time and disks in memory: each with a messenger over a network that
// delivers in order, a millisecond later, unless a node is cut off. Stores can be crashed and
// started again on the same disks. In place of the planner, the group gives the few orders that
// keep three replicas of each range.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "kv/cluster/clock_monitor.h"
#include "kv/cluster/placement.h"
#include "kv/storage/mem_file_system.h"
#include "kv/storage/rocks_engine.h"
#include "kv/store/store.h"
#include "testing/virtual_time.h"

namespace steno::store {

inline constexpr int64_t kMs = 1'000'000;

// Stands still while `held` is set.
class HeldRunner : public BlockingRunner {
 public:
  HeldRunner(VirtualTime* time, VirtualTime::Life life, const bool* held)
      : time_(time), life_(life), held_(held) {}
  uint64_t Running() const override { return 0; }
  void Run(Work blocking, Work done) override {
    time_->At(life_, kMs, [this, blocking = std::move(blocking), done = std::move(done)]() mutable {
      if (*held_) return Run(std::move(blocking), std::move(done));
      blocking();
      // Others see what it did before its caller hears of it.
      time_->At(life_, delay_ms_ * kMs, std::move(done));
    });
  }
  void set_delay_ms(int64_t ms) { delay_ms_ = ms; }

 private:
  VirtualTime* const time_;
  const VirtualTime::Life life_;
  const bool* const held_;
  int64_t delay_ms_ = 1;
};

struct GroupOptions {
  int nodes = 1;
  // Where ranges begin, beside the first.
  std::vector<kv::Key> borders = {};
  Tuning tuning;
  // How long a node is silent before another one gets its replicas; 0: none does.
  int64_t replace_after_ms = 0;
  // How old versions become before they are collected; 0: none is.
  int64_t gc_ttl_ms = 0;
  std::function<void(std::vector<kv::IntentInWay>)> on_left_behind = nullptr;
  std::function<void(const kv::IntentMet&)> on_intent_met = nullptr;
  // How much a range may hold before it is split; 0: none is.
  int64_t range_max_bytes = 0;
  // Bytes a second; 0: no limit.
  int64_t snapshot_rate = 0;
  // One for each node; empty: they have no locality.
  std::vector<std::string> regions = {};
  kv::PlacementGoal goal = {};  // of the first range
};

class StoreGroup {
 public:
  explicit StoreGroup(GroupOptions options) : options_(options) {
    for (int n = 1; n <= options_.nodes; ++n) nodes_[n] = std::make_unique<Node>();
    for (int n = 1; n <= options_.nodes; ++n) Start(n);
  }

  VirtualTime& time() { return time_; }
  bool running(int n) const { return nodes_.at(n)->life != nullptr; }
  Store& store(int n) { return *nodes_.at(n)->life->store; }
  const storage::Engine& engine(int n) const { return *nodes_.at(n)->life->engine; }
  Messenger& messenger(int n) { return *nodes_.at(n)->life->messenger; }
  const storage::RaftLog& log(int n) const { return *nodes_.at(n)->life->log; }
  storage::MemFileSystem& files(int n) { return nodes_.at(n)->files; }
  // What the store has called on_fatal with; OK if it has not.
  absl::Status fatal(int n) const { return nodes_.at(n)->fatal; }
  void Cut(int n, bool cut) { nodes_.at(n)->cut = cut; }
  // Longer frames from the node are lost.
  void LimitFrames(int n, size_t bytes) { nodes_.at(n)->frame_bytes_max = bytes; }
  // How long frames to and from the node take.
  void SetDelay(int n, int64_t ms) { nodes_.at(n)->delay_ms = ms; }
  // Bytes of the frames that have reached the node's machine, in all its lives.
  uint64_t received_bytes(int n) const { return nodes_.at(n)->received_bytes; }
  // While held, the node applies nothing that is not applied on its strand.
  void HoldApplier(int n, bool held) { nodes_.at(n)->applier_held = held; }
  // While held, nothing gets into the node's log.
  void HoldLog(int n, bool held) { nodes_.at(n)->log_held = held; }
  void SetLogDelay(int n, int64_t ms) { nodes_.at(n)->life->log_writer->set_delay_ms(ms); }
  // What the disk has left; the reserve is kReserveBytes.
  static constexpr int64_t kReserveBytes = 1000;
  void SetFreeBytes(int n, int64_t bytes) { nodes_.at(n)->free_bytes = bytes; }
  // A node with an empty store that joins.
  void AddNode() {
    const int n = static_cast<int>(nodes_.size()) + 1;
    nodes_[n] = std::make_unique<Node>();
    Start(n);
    for (const auto& [peer, node] : nodes_) {
      if (peer != n && running(peer)) node->life->messenger->AddPeer(kv::NodeId(n));
    }
  }
  // The process ends, and what it had written stays.
  void Kill(int n) { nodes_.at(n)->life.reset(); }

  // What was not flushed, or synced, is gone.
  void CutPower(int n) {
    Node& node = *nodes_.at(n);
    node.life.reset();
    Rng rng(static_cast<uint64_t>(n));
    node.files.Crash(rng);
  }
  // From its next start on the node cannot read what it has, and stands in for it: it waits to be
  // given another replica. Once it is, it has to start anew.
  void LoseStore(int n) { nodes_.at(n)->lost = true; }
  bool IsReplaced(int n) const { return !nodes_.at(n)->next_replicas.empty(); }
  void Start(int n);

  // A transaction of node n reads at `ts` for as long as that is set.
  void SetReadsFrom(int n, std::optional<kv::Timestamp> ts) { nodes_.at(n)->reads_from = ts; }
  kv::Timestamp Now(int n) { return nodes_.at(n)->life->clock->Now(); }

  // The answer within `ms`, or none, of the range that held the request's first key when an answer
  // told last.
  std::optional<kv::BatchResponse> Execute(int n, kv::TxnId txn, kv::Request request,
                                           int64_t ms = 1000);
  // Asks every node until one has put `key`. False if none has within 30 s.
  bool Put(const std::string& key, const std::string& value);
  // Asks every node until one has made `key` the first of a range, and waits until that is there.
  bool Split(const std::string& key, uint64_t right);
  // Asks node n to, and waits for nothing.
  void SplitLater(int n, const std::string& key, uint64_t right);
  void SimulateBacklog(int n, bool on) { nodes_.at(n)->life->engine->SimulateBacklog(on); }
  absl::Status FlushEngine(int n) { return nodes_.at(n)->life->engine->Flush(); }
  // The value of `key` as the range has it now.
  std::optional<std::string> Get(const std::string& key);
  std::optional<RangeStatus> Status(int n, kv::RangeId range = kFirstRange);
  std::vector<RangeStatus> Statuses(int n);
  // Until `n` voters of each range have applied the same, or 60 s have passed.
  bool WaitForVoters(int n);
  // "" where the replicas of both nodes hold the same bytes, else the first key that differs.
  std::string Difference(int a, int b) const;
  // The first intent or record of a staged transaction that some store has; "": there is none.
  std::string LeftBehind();

 private:
  class End;
  // Destroyed from the last to the first.
  struct Life {
    std::unique_ptr<kv::Transport> transport;
    std::unique_ptr<storage::RocksEngine> engine;
    std::unique_ptr<storage::RaftLog> log;
    std::unique_ptr<hlc::HybridClock> clock;
    std::unique_ptr<cluster::ClockMonitor> clock_monitor;
    std::unique_ptr<VirtualExecutor> executor;
    std::unique_ptr<HeldRunner> applier;
    std::unique_ptr<HeldRunner> log_writer;
    std::unique_ptr<Messenger> messenger;
    std::unique_ptr<Store> store;
    VirtualTime::Life number = 0;
    int64_t started_ns = 0;
  };
  struct Node {
    storage::MemoryDisk disk;
    storage::MemFileSystem files;
    kv::Transport::Handler handler;
    bool cut = false;
    size_t frame_bytes_max = SIZE_MAX;
    int64_t delay_ms = 1;
    uint64_t received_bytes = 0;
    bool applier_held = false;
    bool log_held = false;
    int64_t free_bytes = 1 << 30;
    std::optional<kv::Timestamp> reads_from;
    bool bootstrapped = false;
    int stores = 0;  // that it has had
    bool lost = false;
    raft::ReplicaId replica;   // which it was last
    ReplicaIds next_replicas;  // which it begins anew as
    absl::Status fatal;
    std::unique_ptr<Life> life;
  };

  void Send(int from, int to, std::string frame);
  // Repeats for as long as the node's process lives.
  void Plan(int n);
  std::optional<cluster::Order> NextOrder(int leader, const range::RangeDescriptor& range);
  static MessengerHandlers HandlersOf(Store* store);
  std::optional<kv::BatchResponse> ExecuteAnywhere(kv::TxnId txn, const kv::Request& request);
  kv::RangeId RangeOf(const kv::Request& request) const;
  void Learn(const kv::BatchResponse& response);
  kv::TxnId NewTxn() { return {.high = 1, .low = ++last_txn_}; }

  const GroupOptions options_;
  VirtualTime time_;
  std::map<int, std::unique_ptr<Node>> nodes_;
  std::map<kv::Key, kv::RangeInfo> ranges_;  // by first key, as far as was told
  VirtualTime::Life last_life_ = 0;
  uint64_t last_txn_ = 0;
  uint64_t next_range_ = 1000;  // of those that the stores split off by themselves
};

class StoreGroup::End : public kv::Transport {
 public:
  End(StoreGroup* group, int self) : group_(group), self_(self) {}
  void SetHandler(Handler handler) override {
    group_->nodes_.at(self_)->handler = std::move(handler);
  }
  void SetLostHandler(LostHandler) override {}
  bool Send(kv::NodeId to, kv::Urgency, std::string frame) override {
    group_->Send(self_, static_cast<int>(to.value()), std::move(frame));
    return true;
  }

 private:
  StoreGroup* const group_;
  const int self_;
};

inline void StoreGroup::Send(int from, int to, std::string frame) {
  Node& target = *nodes_.at(to);
  if (nodes_.at(from)->cut || target.cut || target.life == nullptr) return;
  if (frame.size() > nodes_.at(from)->frame_bytes_max) return;
  target.received_bytes += frame.size();
  const int64_t delay_ms = std::max(nodes_.at(from)->delay_ms, target.delay_ms);
  time_.At(target.life->number, delay_ms * kMs,
           [this, from, to, frame = std::move(frame)]() mutable {
             nodes_.at(to)->handler(kv::NodeId(from), std::move(frame));
           });
}

inline void SetFirstGoal(storage::Engine* engine, const kv::PlacementGoal& goal) {
  auto descriptor = range::ReadDescriptor(*engine, kFirstRange);
  ASSERT_TRUE(descriptor.has_value());
  descriptor->goal = goal;
  storage::WriteBatch batch;
  batch.Put(storage::Cf::kLocal, kv::keys::RangeDescriptor(kFirstRange), descriptor->Encode());
  ASSERT_TRUE(engine->Write(std::move(batch)).ok());
  ASSERT_TRUE(engine->Flush().ok());
}

inline void StoreGroup::Start(int n) {
  Node& node = *nodes_.at(n);
  node.fatal = absl::OkStatus();
  auto life = std::make_unique<Life>();
  life->number = ++last_life_;
  life->transport = std::make_unique<End>(this, n);
  const std::string dir =
      absl::StrCat("/", node.lost || !node.next_replicas.empty() ? ++node.stores : node.stores);
  auto engine = storage::RocksEngine::Open({.dir = dir + "/state",
                                            .memory_disk = &node.disk,
                                            .cache_bytes = 1 << 20,
                                            .long_keys_bytes = 1 << 20});
  ASSERT_TRUE(engine.ok()) << engine.status();
  life->engine = *std::move(engine);
  auto log = storage::RaftLog::Open(
      &node.files, dir + "/raft",
      {.store_seed = static_cast<uint64_t>(n), .segment_bytes = 16 << 10, .prefill_bytes = 0});
  ASSERT_TRUE(log.ok()) << log.status();
  life->log = *std::move(log);
  const kv::NodeId id(static_cast<uint32_t>(n));
  if (n == 1 && !node.bootstrapped) {
    node.bootstrapped = true;
    const absl::Status made =
        BootstrapStore(life->engine.get(), life->log.get(), id, {{"first", "row"}},
                       kv::Timestamp::FromWall(time_.clock().WallUs()), options_.borders);
    ASSERT_TRUE(made.ok()) << made;
    if (!options_.goal.empty()) SetFirstGoal(life->engine.get(), options_.goal);
  }
  if (!node.next_replicas.empty()) {
    const absl::Status emptied =
        EmptyStore(life->engine.get(), life->log.get(), std::exchange(node.next_replicas, {}));
    ASSERT_TRUE(emptied.ok()) << emptied;
  }
  const absl::Status whole = CheckStore(*life->engine, *life->log);
  ASSERT_TRUE(whole.ok()) << whole;
  life->clock = std::make_unique<hlc::HybridClock>(&time_.clock(), 500'000);
  life->clock_monitor = std::make_unique<cluster::ClockMonitor>(500'000);
  life->executor = std::make_unique<VirtualExecutor>(&time_, life->number);
  life->applier = std::make_unique<HeldRunner>(&time_, life->number, &node.applier_held);
  life->log_writer = std::make_unique<HeldRunner>(&time_, life->number, &node.log_held);
  life->messenger =
      std::make_unique<Messenger>(id, life->transport.get(), life->executor.get(),
                                  life->clock.get(), life->clock_monitor.get(), Rng(life->number));
  StoreOptions options;
  options.node = id;
  if (!options_.regions.empty()) options.locality = "region=" + options_.regions.at(id.value() - 1);
  options.engine = life->engine.get();
  options.log = life->log.get();
  options.clock = life->clock.get();
  options.clock_monitor = life->clock_monitor.get();
  options.executor = life->executor.get();
  options.log_writer = life->log_writer.get();
  options.background = life->executor.get();
  options.applier = life->applier.get();
  options.tuning = options_.tuning;
  options.collector = life->executor.get();
  if (options_.gc_ttl_ms != 0) {
    options.history = [this, clock = life->clock.get()] {
      return HistoryLimits{.kept_from = clock->Now().Plus(-options_.gc_ttl_ms * 1000),
                           .oldest_snapshot = {}};
    };
  }
  const auto reads_from = [&node, clock = life->clock.get()] {
    return node.reads_from.has_value() ? *node.reads_from : clock->Now();
  };
  options.reads_from = reads_from;
  options.messenger = life->messenger.get();
  if (std::exchange(node.lost, false)) options.lost_replica = node.replica;
  options.on_replica = [&node](raft::ReplicaId id) {
    node.replica = id;
    return absl::OkStatus();
  };
  options.on_replaced = [&node](const ReplicaIds& ids) { node.next_replicas = ids; };
  options.on_fatal = [&node](absl::Status status) { node.fatal.Update(std::move(status)); };
  options.free_bytes = [&node] { return node.free_bytes; };
  options.reserve_bytes = kReserveBytes;
  options.snapshot_rate = [this] { return options_.snapshot_rate; };
  options.on_left_behind = options_.on_left_behind;
  options.on_intent_met = options_.on_intent_met;
  if (options_.range_max_bytes != 0) {
    options.range_max_bytes = [this] { return options_.range_max_bytes; };
    options.split = [this, n](const kv::Key& key, absl::AnyInvocable<void(bool)> done) {
      SplitLater(n, key, next_range_++);
      done(true);
    };
  }
  options.rng = Rng(life->number + 100);
  life->store = std::make_unique<Store>(std::move(options));
  for (const auto& [peer, other] : nodes_) {
    if (peer != n) life->messenger->AddPeer(kv::NodeId(static_cast<uint32_t>(peer)));
  }
  life->store->Start();
  MessengerHandlers handlers = HandlersOf(life->store.get());
  handlers.reads_from = reads_from;
  life->messenger->Start(std::move(handlers));
  life->started_ns = time_.clock().MonotonicNs();
  node.life = std::move(life);
  Plan(n);
}

inline void StoreGroup::Plan(int n) {
  time_.At(nodes_.at(n)->life->number, 50 * kMs, [this, n] {
    store(n).OnPlannerRequest({}, [this, n](const cluster::StoreReport& report) {
      cluster::PlannerRequest request;
      for (const cluster::RangeReport& led : report.led) {
        if (auto order = NextOrder(n, led.descriptor)) request.orders.push_back(*std::move(order));
      }
      if (request.orders.empty()) return;
      store(n).OnPlannerRequest(std::move(request), [](const cluster::StoreReport&) {});
    });
    Plan(n);
  });
}

inline std::optional<cluster::Order> StoreGroup::NextOrder(int leader,
                                                           const range::RangeDescriptor& range) {
  if (cluster::IsMoving(range)) return std::nullopt;
  cluster::Order order{
      .kind = cluster::Order::Kind::kAdd, .range = range.id, .generation = range.generation};
  const int64_t lost_before_ns = time_.clock().MonotonicNs() - options_.replace_after_ms * kMs;
  const bool replaces =
      options_.replace_after_ms != 0 && lost_before_ns > nodes_.at(leader)->life->started_ns;
  const bool is_full = cluster::IsFullyReplicated(range);
  for (const auto& [node, peer] : messenger(leader).Peers()) {
    const range::ReplicaDescriptor* const replica = range.FindNode(node);
    const bool is_damaged = peer.alive && peer.state.damaged;
    if (replica == nullptr) {
      if (!order.node.valid() && (peer.CanTakeWrites() || is_damaged)) order.node = node;
    } else if (is_damaged && is_full) {
      // It empties its store when it is added again.
      order.kind = cluster::Order::Kind::kRemove;
      order.replica = replica->id;
      return order;
    } else if (replaces && peer.last_heard_ns < lost_before_ns) {
      order.replica = replica->id;
    }
  }
  if (!order.node.valid() || (is_full && !order.replica.valid())) return std::nullopt;
  return order;
}

inline MessengerHandlers StoreGroup::HandlersOf(Store* store) {
  MessengerHandlers handlers;
  handlers.on_request = [store](kv::NodeId, kv::BatchRequest request, auto done) {
    store->Execute(std::move(request), std::move(done));
  };
  handlers.on_raft = [store](kv::NodeId from, std::vector<RaftMessage> messages) {
    store->OnRaft(from, std::move(messages));
  };
  handlers.on_snapshot_chunk = [store](kv::NodeId from, SnapshotChunk chunk) {
    store->OnSnapshotChunk(from, std::move(chunk));
  };
  handlers.on_snapshot_ack = [store](kv::NodeId from, SnapshotAck ack) {
    store->OnSnapshotAck(from, ack);
  };
  handlers.on_store_heartbeat = [store](kv::NodeId from, std::string heartbeat) {
    store->OnStoreHeartbeat(from, std::move(heartbeat));
  };
  handlers.own_state = [store] { return store->state(); };
  return handlers;
}

inline std::optional<kv::BatchResponse> StoreGroup::Execute(int n, kv::TxnId txn,
                                                            kv::Request request, int64_t ms) {
  kv::BatchRequest batch;
  batch.range = RangeOf(request);
  batch.txn.id = txn;
  batch.txn.read_ts = nodes_.at(n)->life->clock->Now();
  batch.requests.push_back(std::move(request));
  auto answer = std::make_shared<std::optional<kv::BatchResponse>>();
  store(n).Execute(std::move(batch),
                   [answer](kv::BatchResponse response) { *answer = std::move(response); });
  time_.RunUntil(ms, [&] { return answer->has_value() || !running(n); });
  if (answer->has_value()) Learn(**answer);
  return *answer;
}

inline kv::RangeId StoreGroup::RangeOf(const kv::Request& request) const {
  const kv::Key* key = nullptr;
  if (const auto* get = std::get_if<kv::GetRequest>(&request)) key = &get->key;
  if (const auto* scan = std::get_if<kv::ScanRequest>(&request)) key = &scan->span.start;
  if (const auto* clear = std::get_if<kv::ClearSpanRequest>(&request)) key = &clear->span.start;
  if (const auto* split = std::get_if<kv::SplitRequest>(&request)) key = &split->key;
  if (const auto* describe = std::get_if<kv::DescribeRequest>(&request)) key = &describe->key;
  if (const auto* commit = std::get_if<kv::CommitRequest>(&request)) key = &commit->writes[0].key;
  if (key == nullptr) return kFirstRange;
  const auto behind = ranges_.upper_bound(*key);
  return behind == ranges_.begin() ? kFirstRange : std::prev(behind)->second.id;
}

inline void StoreGroup::Learn(const kv::BatchResponse& response) {
  if (response.ok()) return;
  const auto* wrong = std::get_if<kv::WrongRange>(&response.refusal());
  if (wrong == nullptr) return;
  for (const kv::RangeInfo& range : wrong->ranges) {
    const auto [known, added] = ranges_.try_emplace(range.span.start, range);
    if (!added && known->second.generation < range.generation) known->second = range;
  }
}

inline std::optional<kv::BatchResponse> StoreGroup::ExecuteAnywhere(kv::TxnId txn,
                                                                    const kv::Request& request) {
  for (int attempt = 0; attempt < 300; ++attempt) {
    for (const auto& [n, node] : nodes_) {
      if (!running(n)) continue;
      auto response = Execute(n, txn, request);
      if (response.has_value() && response->ok()) return response;
    }
    time_.Run(100);
  }
  return std::nullopt;
}

inline bool StoreGroup::Put(const std::string& key, const std::string& value) {
  kv::CommitRequest commit{.writes = {{key, value}}};
  commit.expires_at = kv::Timestamp::FromWall(time_.clock().WallUs()).Plus(60'000'000);
  return ExecuteAnywhere(NewTxn(), commit).has_value();
}

inline bool StoreGroup::Split(const std::string& key, uint64_t right) {
  return ExecuteAnywhere(NewTxn(), kv::SplitRequest{key, kv::RangeId(right)}).has_value();
}

inline void StoreGroup::SplitLater(int n, const std::string& key, uint64_t right) {
  if (!running(n)) return;
  kv::BatchRequest batch;
  batch.requests.push_back(kv::SplitRequest{key, kv::RangeId(right)});
  batch.range = RangeOf(batch.requests[0]);
  batch.txn.id = NewTxn();
  batch.txn.read_ts = nodes_.at(n)->life->clock->Now();
  store(n).Execute(std::move(batch), [](const kv::BatchResponse&) {});
}

inline std::optional<std::string> StoreGroup::Get(const std::string& key) {
  auto response = ExecuteAnywhere(NewTxn(), kv::GetRequest{.key = key});
  EXPECT_TRUE(response.has_value()) << "nobody can read " << key;
  if (!response.has_value()) return std::nullopt;
  return std::get<kv::GetReply>(response->replies()[0]).value;
}

inline std::vector<RangeStatus> StoreGroup::Statuses(int n) {
  if (!running(n)) return {};
  const auto answer = std::make_shared<std::optional<std::vector<RangeStatus>>>();
  store(n).Status([answer](std::vector<RangeStatus> all) { *answer = std::move(all); });
  // What is queued on the strand comes first.
  time_.RunUntil(1, [&] { return answer->has_value(); });
  return answer->value_or(std::vector<RangeStatus>());
}

inline std::optional<RangeStatus> StoreGroup::Status(int n, kv::RangeId range) {
  for (RangeStatus& status : Statuses(n)) {
    if (status.range == range) return std::move(status);
  }
  return std::nullopt;
}

inline bool StoreGroup::WaitForVoters(int n) {
  return time_.RunUntil(60'000, [this, n] {
    struct Seen {
      uint64_t applied;
      size_t nodes;
    };
    std::map<kv::RangeId, Seen> seen;
    for (const auto& [number, node] : nodes_) {
      for (const RangeStatus& status : Statuses(number)) {
        if (status.voters != static_cast<uint32_t>(n)) return false;
        if (status.applied != status.last_index) return false;
        Seen& range = seen.try_emplace(status.range, Seen{status.applied, 0}).first->second;
        if (range.applied != status.applied) return false;
        ++range.nodes;
      }
    }
    return !seen.empty() && std::ranges::all_of(seen, [this](const auto& range) {
      return range.second.nodes == nodes_.size();
    });
  });
}

inline std::string StoreGroup::LeftBehind() {
  const kv::Span all = kv::keys::ByKey({"", kv::keys::kGlobalMax});
  for (const auto& [n, node] : nodes_) {
    if (std::ranges::any_of(Statuses(n), &RangeStatus::defers_writes)) return "deferred writes";
    const auto it =
        engine(n).NewIterator(storage::Cf::kLocal, {.lower = all.start, .upper = all.end});
    it->Seek(all.start);
    if (it->Valid()) return kv::Printable(it->key());
  }
  return "";
}

inline std::string StoreGroup::Difference(int a, int b) const {
  for (const storage::Cf cf : {storage::Cf::kData, storage::Cf::kLocal}) {
    // Tombstones come last, and belong to one store.
    const std::string end = cf == storage::Cf::kLocal ? TombstoneSpan().start : "";
    const auto left = engine(a).NewIterator(cf, {.upper = end});
    const auto right = engine(b).NewIterator(cf, {.upper = end});
    left->Seek("");
    right->Seek("");
    for (; left->Valid() && right->Valid(); left->Next(), right->Next()) {
      if (left->key() != right->key() || left->value() != right->value()) {
        return kv::Printable(left->key());
      }
    }
    if (left->Valid()) return kv::Printable(left->key());
    if (right->Valid()) return kv::Printable(right->key());
  }
  return "";
}

}  // namespace steno::store
