#include "server/node.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/distance.h"
#include "kv/api/history_epoch.h"
#include "kv/api/id_counters.h"
#include "kv/api/keys.h"
#include "kv/api/limits.h"
#include "kv/api/request_info.h"
#include "kv/store/policies/gc_horizon.h"
#include "kv/txn/range_directory.h"
#include "kv/txn/read/local_read.h"
#include "kv/txn/settings_watch.h"
#include "server/cluster/pending_recovery.h"
#include "server/cluster/relay.h"
#include "server/cluster/retention.h"
#include "server/services/health_service.h"
#include "server/services/migration.h"
#include "server/services/monitor_service.h"
#include "server/services/workers.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/rows/changed_columns.h"
#include "sql/services/row_ids.h"
#include "sql/session/factory.h"

namespace steno::server {

namespace {

Task<void> SplitAndTell(kv::Db* db, kv::Key key, absl::AnyInvocable<void(bool)> done) {
  const auto split = co_await kv::SplitForNow(db, std::move(key));
  if (!split.has_value()) LOG_WARN("node: a range was not split reason={}", split.error().message);
  done(split.has_value());
}

// Returns 0, so that nothing splits, while the default may stand for a larger size.
int64_t RangeMaxBytes(const kv::ClusterSettings& settings) {
  return settings.known() ? settings.Get(kv::kRangeMaxSize) << 10 : 0;
}

Task<void> RefreshRange(kv::Db* db, txn::RangeCache* cache, kv::Key key) {
  const std::optional<kv::RangeInfo> range = co_await txn::ReadRange(db, std::move(key));
  if (range.has_value()) cache->Learn({*range});
}

txn::WatchedKey RepublishOnChange(kv::Key key, store::Store* store) {
  return {std::move(key),
          [store, last = std::string()](const std::string& value, kv::Timestamp) mutable {
            if (std::exchange(last, value) != value) store->RepublishDescriptors();
            return true;
          }};
}

txn::ClockEstimates EstimatesOf(const cluster::ClockMonitor* clocks, const Clock* own) {
  return {.slowest_us = [=] { return clocks->SlowestClockUs(own->WallUs(), own->MonotonicNs()); },
          .peers = [=] { return clocks->PeerClocks(own->WallUs(), own->MonotonicNs()); }};
}

template <typename Answerer>
Task<void> AnswerInquiry(Answerer* answerer, std::string question,
                         std::function<void(std::string)> reply) {
  reply(co_await answerer->Answer(std::move(question)));
}

Task<void> ReplyWithReplicas(Node* node, std::function<void(std::string)> reply) {
  reply(co_await AnswerReplicaQuestion(node));
}

}  // namespace

Node::Node(NodeOptions options, NodeSeams seams)
    : options_(std::move(options)),
      seams_(std::move(seams)),
      clock_(seams_.clock, options_.max_offset_us),
      clock_monitor_(
          options_.max_offset_us, [this](int64_t us) { clock_.set_offset_bound_us(us); },
          [this](hlc::TimeBases bases) { clock_.set_bases(bases); }),
      relay_(MakeRelay()),
      inquiries_(relay_.get(), seams_.store_executor,
                 static_cast<uint64_t>(seams_.clock->WallUs())),
      retention_(std::make_unique<Retention>(&clock_, &cluster_settings_)),
      migration_(std::make_unique<Migration>(&cluster_settings_, options_.has_old_store)),
      published_{
          .goals = {std::string(kv::RegionOf(options_.locality)),
                    kv::keys::TableSpan(kv::keys::InDefaultTablespace(sql::kFirstUserId)).start}},
      statement_memory_(options_.statement_memory_bytes),
      ranges_({.range = kv::RangeId(1), .replicas = {options_.id}, .leaseholder = {}}) {
  messenger_ = std::make_unique<store::Messenger>(options_.id, &inquiries_, seams_.store_executor,
                                                  &clock_, &clock_monitor_, seams_.rng.Fork());
  store_ = std::make_unique<store::Store>(MakeStoreOptions());
  front_ = std::make_unique<StoreFront>(StoreFront::Context{.store = store_.get(),
                                                            .engine = seams_.engine,
                                                            .clock = seams_.clock,
                                                            .executor = seams_.executor,
                                                            .memory = &statement_memory_},
                                        options_.tuning);
  remote_commits_ = std::make_unique<RemoteCommits>(RemoteCommits::Context{
      options_.id, store_.get(), messenger_.get(), &clock_monitor_, seams_.clock});
  router_ = std::make_unique<txn::Router>(
      txn::RouterOptions{
          .nodes = this,
          .ranges = &ranges_,
          .clock = seams_.clock,
          .look_up = [this](kv::Key key) { return txn::ReadRange(db_.get(), std::move(key)); },
          .refresh =
              [this](kv::Key key) {
                range_map_.Spawn(seams_.control_executor,
                                 RefreshRange(db_.get(), &ranges_, std::move(key)));
              },
          .nearest =
              [this](const std::vector<kv::NodeId>& replicas) {
                if (std::ranges::count(replicas, options_.id) > 0) return options_.id;
                return clock_monitor_.Nearest(replicas, seams_.clock->MonotonicNs());
              },
          .has_local_reads =
              [this](const kv::BatchRequest& batch) {
                return txn::HasLocalReads(&published_.goals, batch);
              },
          .is_near =
              [this](kv::NodeId node) {
                return clock_monitor_.IsInRegion(node, seams_.clock->MonotonicNs());
              },
          .self = options_.id,
          .local = this},
      seams_.rng.Fork());
  if (seams_.spill != nullptr) txn_overflow_ = std::make_unique<TxnOverflow>(seams_.spill);
  db_ =
      std::make_unique<txn::GatewayDb>(router_.get(), &clock_, seams_.executor, &cluster_settings_,
                                       seams_.rng.Fork(), MakeGatewayOptions());
  access_ = std::make_unique<NodeAccess>(options_.id, &inquiries_, messenger_.get(), store_.get(),
                                         seams_.engine, &ranges_);
  access_->set_monitor(seams_.monitor);
  coordination_ = std::make_unique<coord::Coordination>(
      db_.get(), seams_.clock, seams_.executor, seams_.rng.Next() | 1, access_.get(),
      &statement_memory_, seams_.control_executor);
  sessions_ = std::make_unique<sql::SessionFactoryImpl>(
      db_.get(), &catalog_,
      sql::SessionFactoryOptions{
          .rng = seams_.rng.Fork(),
          .executor = seams_.executor,
          .control_executor = seams_.control_executor,
          .connections_max = options_.connections_max,
          .dropped_rows = MakeDroppedRowsOptions(),
          .memory = &statement_memory_,
          .spill = seams_.spill,
          .background = &front_->pacer(),
          .coordination = coordination_.get(),
          .cluster = access_.get(),
          .cluster_settings = &cluster_settings_,
          .sources = seams_.sources,
          .system_id = options_.system_id,
          .region = std::string(kv::RegionOf(options_.locality)),
          .large_change_rows = options_.large_change_rows,
          .txn_locks_max = options_.thresholds.locks,
          .is_far_from_catalog = [this] { return db_->IsFarFromCatalog(); },
          .round_trip_us = [this] { return clock_monitor_.FarthestRoundTripUs(); },
          .is_migrating = [this] { return migration_->is_pending(); }});
  inquiries_.SetAnswerer([this](std::string question, std::function<void(std::string)> reply) {
    Answer(std::move(question), std::move(reply));
  });
  registry_ =
      std::make_unique<NodeRegistry>(db_.get(), [this](kv::NodeId node) { OnRemoved(node); });
  placement_ = std::make_unique<PlacementDriver>(
      PlacementDriver::Context{.self = options_.id,
                               .db = db_.get(),
                               .clock = &clock_.clock(),
                               .store = store_.get(),
                               .messenger = messenger_.get(),
                               .inquiries = &inquiries_,
                               .settings = &cluster_settings_,
                               .registry = registry_.get(),
                               .ranges = &ranges_,
                               .replace_after_ns = options_.replace_after_ns},
      seams_.rng.Fork());
  backups_ = std::make_unique<BackupService>(
      db_.get(), db_.get(),
      BackupService::OpenReads{.of_all = [this] { return store_->ReadsFrom(); },
                               .of_reachable =
                                   [this] {
                                     return store::LowestReportedWriter(db_->WritersReadFrom(),
                                                                        seams_.clock->MonotonicNs(),
                                                                        messenger_->Peers());
                                   }},
      &clock_.clock(), seams_.executor, options_.max_offset_us);
  absl::MutexLock lock(&mu_);
  nodes_.insert(options_.id);
}

Node::~Node() {
  router_->AbandonTasks();
}

std::unique_ptr<Relay> Node::MakeRelay() {
  return std::make_unique<Relay>(Relay::Context{
      .self = options_.id,
      .transport = seams_.transport,
      .executor = seams_.store_executor,
      .clock = seams_.clock,
      .peers = [this] { return PeerIds(); },
      .region_of = [this](kv::NodeId node) { return messenger_->RegionOf(node); },
      .on_detour = [this](kv::NodeId peer, kv::NodeId via) { messenger_->SetDetour(peer, via); }});
}

size_t Node::relayed_peers() const {
  return relay_->detours();
}

std::vector<kv::NodeId> Node::PeerIds() const {
  std::vector<kv::NodeId> peers;
  for (const auto& [peer, status] : messenger_->Peers()) peers.push_back(peer);
  return peers;
}

txn::GatewayOptions Node::MakeGatewayOptions() {
  return {
      .node = options_.id,
      .overflow = txn_overflow_.get(),
      .local = this,
      .thresholds = options_.thresholds,
      .peers = [this] { return PeerIds(); },
      .peers_are_alive = [this] { return HearsAllNodes(); },
      .clock_estimates = EstimatesOf(&clock_monitor_, &clock_.clock()),
      // A time that is held back tells no age. Without one, the read is of the present.
      .stale_read_time =
          [this](int64_t max_us) {
            return CheckClock().ok() ? store_->StaleReadTime(max_us) : kv::Timestamp();
          },
      .retention_horizon = std::bind_front(&Retention::Horizon, retention_.get()),
      .closed_lag_us = [this] { return cluster_settings_.Get(kv::kClosedTimestampLag) * 1000; },
      .loads = {.range_max_bytes = [this] { return RangeMaxBytes(cluster_settings_); },
                .place =
                    [this](kv::Key start, int64_t bytes) {
                      return placement_->PlaceForLoad(std::move(start), bytes);
                    },
                .first_key =
                    kv::keys::TableSpan(kv::keys::InDefaultTablespace(sql::kFirstUserId)).start},
      .factor_of =
          [this](kv::KeyView key) {
            return options_.factor_of ? options_.factor_of(key) : published_.factors.Of(key);
          },
      .goals = &published_.goals,
      .round_trip_us = [this] { return clock_monitor_.FarthestRoundTripUs(); },
      .round_trip_to_us = [this](kv::NodeId to) { return clock_monitor_.RoundTripToUs(to); },
      .heartbeat_executor = seams_.control_executor};
}

// Dropped tables are history too, but a DROP must still free a disk that is filling up. What a
// replication slot needs goes only when a disk is full, because that loses the slot.
sql::DroppedRowsOptions Node::MakeDroppedRowsOptions() {
  sql::DroppedRowsOptions dropped = options_.dropped_rows;
  dropped.keeps = [this](kv::Timestamp dropped_at) {
    const bool is_short = seams_.free_bytes && seams_.disk_bytes &&
                          seams_.free_bytes() - options_.reserve_bytes < seams_.disk_bytes() / 10;
    const bool is_full =
        store_->state().disk_full || std::ranges::any_of(messenger_->Peers(), [](const auto& peer) {
          return peer.second.alive && peer.second.state.disk_full;
        });
    if (is_full) return false;
    if (cluster_settings_.read_at() < dropped_at) return true;
    const kv::Timestamp protected_time(cluster_settings_.protected_time());
    if (is_short && (protected_time.empty() || protected_time > dropped_at)) return false;
    return dropped_at > retention_->HistoryKeptFrom();
  };
  return dropped;
}

store::StoreOptions Node::MakeStoreOptions() {
  store::StoreOptions store;
  store.node = options_.id;
  store.engine = seams_.engine;
  store.log = seams_.log;
  store.clock = &clock_;
  store.clock_monitor = &clock_monitor_;
  store.executor = seams_.store_executor;
  store.put_off = seams_.put_off;
  store.log_writer = seams_.log_writer;
  store.background = seams_.background;
  store.applier = seams_.applier;
  store.readers = seams_.readers;
  store.collector = seams_.collector;
  store.messenger = messenger_.get();
  store.compare_columns = sql::ChangedColumns;
  store.on_fatal = seams_.on_fatal;
  store.on_replaced = seams_.on_replaced;
  store.on_replica = seams_.on_replica;
  store.lost_replica = options_.lost_replica;
  store.free_bytes = seams_.free_bytes;
  store.reserve_bytes = options_.reserve_bytes;
  store.rng = seams_.rng.Fork();
  store.tuning = options_.tuning;
  store.locality = options_.locality;
  store.disk_bytes = seams_.disk_bytes;
  store.snapshot_rate = [this] { return cluster_settings_.Get(kv::kSnapshotRate) << 10; };
  store.history = std::bind_front(&Retention::Limits, retention_.get());
  store.reads_from = [this] { return db_->ReadsFrom(); };
  // A shorter lag would close each timestamp that a remote commit tries before its writes arrive.
  store.closed_lag_us = [this] {
    return kv::AtDistance(cluster_settings_.Get(kv::kClosedTimestampLag) * 1000,
                          clock_monitor_.FarthestRoundTripUs());
  };
  store.range_max_bytes = [this] { return RangeMaxBytes(cluster_settings_); };
  store.split = [this](kv::Key key, absl::AnyInvocable<void(bool)> done) {
    range_map_.Spawn(seams_.executor, SplitAndTell(db_.get(), std::move(key), std::move(done)));
  };
  store.on_left_behind = [this](std::vector<kv::IntentInWay> intents) {
    db_->SettleLeftBehind(std::move(intents));
  };
  store.on_intent_met = [this](const kv::IntentMet& met) { db_->OnIntentMet(met); };
  store.recall_gap = [this](kv::GapId gap, absl::AnyInvocable<void(std::vector<kv::Key>)> done) {
    db_->RecallGap(gap, std::move(done));
  };
  store.examine_wait = [this](kv::WaitExam exam, absl::AnyInvocable<void(kv::WaitVerdict)> done) {
    db_->ExamineWait(std::move(exam), std::move(done));
  };
  store.write_down = [this](kv::RangeInfo range, absl::AnyInvocable<void(bool)> done) {
    range_map_.Spawn(seams_.executor,
                     txn::WriteRangeAndTell(db_.get(), std::move(range), std::move(done)));
  };
  return store;
}

const sql::SessionServices& Node::sql_services() const {
  return sessions_->services();
}

void Node::Answer(std::string question, std::function<void(std::string)> reply) {
  if (question.starts_with(kPlannerQuestion)) return placement_->Answer(question, std::move(reply));
  if (question.starts_with(kLoadQuestion)) return reply(placement_->AnswerLoad(question));
  if (question == kDescribeQuestion && seams_.describe) return reply(seams_.describe());
  if (question == kReplicaQuestion) {
    return answers_.Spawn(seams_.executor, ReplyWithReplicas(this, std::move(reply)));
  }
  if (monitor::IsMonitorQuestion(question) && seams_.monitor != nullptr) {
    return answers_.Spawn(seams_.executor,
                          AnswerInquiry(seams_.monitor, std::move(question), std::move(reply)));
  }
  if (question.starts_with(coord::kPeerMessage)) {
    return coordination_->Answer(question, std::move(reply));
  }
  answers_.Spawn(seams_.executor,
                 AnswerInquiry(sessions_.get(), std::move(question), std::move(reply)));
}

bool Node::HearsAllNodes() const {
  // After a start, the peers are only those that gossip has named so far.
  const std::optional<kv::NodeRecords> records = registry_->records();
  if (!records.has_value()) return false;
  const auto peers = messenger_->Peers();
  const auto is_missing = [&](const auto& record) {
    return record.second.status != kv::NodeStatus::kRemoved && record.first != options_.id &&
           !peers.contains(record.first);
  };
  return std::ranges::none_of(*records, is_missing) &&
         std::ranges::all_of(peers, [](const auto& peer) { return peer.second.alive; });
}

void Node::OnRemoved(kv::NodeId node) {
  if (node != options_.id) messenger_->BanPeer(node);
  RemovePeer(node);
  if (seams_.on_removed) seams_.on_removed(node);
}

void Node::Start(const std::vector<kv::NodeId>& peers) {
  for (kv::NodeId peer : peers) AddPeer(peer);
  store::MessengerHandlers handlers;
  handlers.on_request = [this](kv::NodeId from, kv::BatchRequest request,
                               absl::AnyInvocable<void(kv::BatchResponse)> done) {
    if (auto own = db_->Answer(request)) return done(*std::move(own));
    front_->Execute(std::move(request), std::move(done), from);
  };
  handlers.on_unresponsive = [this](kv::NodeId peer) { inquiries_.GiveUp(peer); };
  handlers.on_raft = [this](kv::NodeId from, std::vector<store::RaftMessage> messages) {
    store_->OnRaft(from, std::move(messages));
  };
  handlers.on_snapshot_chunk = [this](kv::NodeId from, store::SnapshotChunk chunk) {
    store_->OnSnapshotChunk(from, std::move(chunk));
  };
  handlers.on_snapshot_ack = [this](kv::NodeId from, store::SnapshotAck ack) {
    store_->OnSnapshotAck(from, ack);
  };
  handlers.on_store_heartbeat = [this](kv::NodeId from, std::string heartbeat) {
    store_->OnStoreHeartbeat(from, std::move(heartbeat));
  };
  handlers.on_closed_update = [this](kv::NodeId from, std::string update) {
    store_->OnClosedUpdate(from, std::move(update));
  };
  handlers.on_read_lease = [this](kv::NodeId from, std::string message) {
    store_->OnReadLease(from, message);
  };
  handlers.put_off = seams_.put_off;
  handlers.own_state = [this] {
    CheckClock().IgnoreError();  // an idle node, too, logs what becomes of its clock
    store::NodeState state = store_->state();
    state.draining = state.draining || leaving_.load();
    return state;
  };
  handlers.reads_from = [this] { return db_->ReadsFrom(); };
  handlers.writers_from = [this] { return db_->WritersReadFrom(); };
  store_->Start();
  messenger_->Start(std::move(handlers));
  relay_->Start();
  std::vector<txn::WatchedKey> watched = {
      {kv::RowIdFloorKey(),
       std::bind_front(&sql::RowIds::OnFloorRead, sessions_->services().row_ids)},
      // A recovery can lose entries of the range directory, and needs them for its last step.
      RepublishOnChange(PendingRecoveryKey(), store_.get()),
      RepublishOnChange(kv::HistoryEpochKey(), store_.get())};
  std::ranges::move(retention_->Watched(), std::back_inserter(watched));
  txn::WatchSettings(
      db_.get(), {&cluster_settings_, &published_.factors, &published_.goals},
      seams_.control_executor, &watches_, std::move(watched),
      [this, noted = int64_t{0}, read_at = kv::Timestamp()]() mutable {
        if (std::exchange(read_at, cluster_settings_.read_at()) != cluster_settings_.read_at())
          served_ns_ = seams_.clock->MonotonicNs();
        const int64_t format = cluster_settings_.Get(kv::kFormat);
        messenger_->SetClusterFormat(format);
        messenger_->SetImpatient(!published_.goals.empty());
        if (format > noted && seams_.on_format && seams_.on_format(format).ok()) noted = format;
      });
  watches_.Spawn(seams_.control_executor, RecordServedTime(db_.get(), &retention_->served()));
  watches_.Spawn(seams_.executor, migration_->Run(db_.get(), messenger_.get()));
  watches_.Spawn(seams_.executor, registry_->Watch());
  watches_.Spawn(seams_.executor, placement_->Run());
  coordination_->Start();
  if (seams_.sources == nullptr) return;
  workers_ = std::make_unique<Workers>(
      sessions_.get(), options_.id, [this] { return leaving_.load() || migration_->is_pending(); },
      &seams_.rng);
}

void Node::AddPeer(kv::NodeId peer) {
  if (peer == options_.id) return;
  messenger_->AddPeer(peer);
  absl::MutexLock lock(&mu_);
  if (!nodes_.insert(peer).second) return;
  // Any node may hold a replica; those that do not say so.
  ranges_.SetReplicas(kv::RangeId(1), std::vector<kv::NodeId>(nodes_.begin(), nodes_.end()));
}

void Node::RemovePeer(kv::NodeId peer) {
  if (peer == options_.id) return;
  messenger_->RemovePeer(peer);
  absl::MutexLock lock(&mu_);
  if (nodes_.erase(peer) == 0) return;
  ranges_.SetReplicas(kv::RangeId(1), std::vector<kv::NodeId>(nodes_.begin(), nodes_.end()));
}

void Node::Drain(Work done) {
  db_->Drain();
  store_->Drain();
  store_->WhenDrained(std::move(done));
}

absl::Status Node::CheckClock() {
  absl::Status status = clock_monitor_.Check(clock_);
  LogClock(status);
  return status;
}

void Node::LogClock(const absl::Status& status) {
  const ClockSeen now = status.ok() ? ClockSeen::kGood : ClockSeen::kBad;
  const ClockSeen before = clock_seen_.load();
  if (now == before) return;
  // A node that has just started has asked nobody yet.
  const bool unasked = before == ClockSeen::kNotYet && clock_monitor_.Samples().empty();
  if (now == ClockSeen::kBad && unasked) return;
  if (clock_seen_.exchange(now) == now) return;
  if (now == ClockSeen::kBad) {
    LOG_WARN("node: the clock cannot be relied on, nothing is served reason={}",
             std::string(status.message()));
  } else if (before == ClockSeen::kBad) {
    LOG_INFO("node: the clock can be relied on again");
  }
}

absl::Status Node::CheckClockBound() const {
  const int64_t behind_us = store_->clock_bound().BehindUs();
  if (behind_us <= store::ClockBound::kAheadUsMax) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat(
      "its clock is ", behind_us / 1'000'000,
      " s behind the time that it used before its restart, and it holds no leases until then"));
}

absl::Status Node::CheckPeerClocks() const {
  const auto samples = clock_monitor_.Samples();
  size_t good = store_->state().has_replica ? 1 : 0;
  std::vector<uint32_t> wrong;
  for (const auto& [peer, status] : messenger_->Peers()) {
    const auto sample = samples.find(peer);
    if (!status.alive || !status.state.has_replica || sample == samples.end()) continue;
    // A peer also reports a bad clock for a moment after each start.
    if (status.state.clock_bad && sample->second.OffsetAtMostUs() > clock_.max_offset_us() / 2) {
      wrong.push_back(peer.value());
    } else {
      ++good;
    }
  }
  if (wrong.empty() || good > wrong.size() + 1) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat("the clock of node ", absl::StrJoin(wrong, " and "),
                                             " is wrong: correct it before you stop another node"));
}

// A node without a replica hears of leaders from the others, as does one whose replica was given to
// another node while it was away.
bool Node::KnowsLeader() const {
  return store_->state().has_leader ||
         std::ranges::any_of(messenger_->Peers(), [](const auto& peer) {
           return peer.second.alive && peer.second.state.has_leader;
         });
}

absl::Status Node::CheckHealth() {
  // By then a client's request has failed too.
  constexpr int64_t kUnservedNsMax = kRequestTimeoutMs * 1'000'000 + 2 * txn::kSettingsWatchNs;
  // Without any peer, the missing quorum says more than the clock that nobody could confirm.
  const absl::Status clock = CheckClock();
  if (!clock.ok() && (KnowsLeader() || !clock_monitor_.Samples().empty())) return clock;
  if (store_->state().draining || leaving_.load()) {
    return absl::UnavailableError("the node is shutting down");
  }
  const bool knows_leader = KnowsLeader();
  const int64_t unserved_ns = seams_.clock->MonotonicNs() - served_ns_;
  if (clock.ok() && knows_leader && unserved_ns <= kUnservedNsMax) return migration_->CheckDone();
  RETURN_IF_ERROR(CheckClockBound());
  const int64_t reached_us = store_->clock_bound().ReachedUs();
  const int64_t wall_us = clock_.clock().WallUs();
  if (store_->clock_bound().IsFarAhead(reached_us, wall_us)) {
    return absl::UnavailableError(absl::StrCat("its clock is ", (reached_us - wall_us) / 1'000'000,
                                               " s behind the time that the cluster has used"));
  }
  const auto has_bad_clock = [](const auto& peer) {
    return peer.second.alive && peer.second.state.clock_bad && !peer.second.state.damaged;
  };
  if (unserved_ns > kUnservedNsMax && std::ranges::any_of(messenger_->Peers(), has_bad_clock)) {
    return absl::UnavailableError(
        "range 1 is not served, and another node cannot rely on its clock: see `steno node "
        "status`");
  }
  if (!knows_leader) {
    return absl::UnavailableError(
        "no leader is known: a quorum of the nodes with data is not reachable");
  }
  return absl::UnavailableError(
      absl::StrCat("it has not been able to read range 1 for ", unserved_ns / 1'000'000'000,
                   " s: check the network between it and the leaseholder"));
}

absl::Status Node::CheckRecovered() {
  if (store_->clock_bound().BehindUs() > 0) {
    return absl::UnavailableError("the clock has yet to pass the time used before the restart");
  }
  if (store_->range_counts().behind > 0) {
    return absl::UnavailableError("the data of this node has yet to catch up");
  }
  bool recovering = store_->state().recovering;
  for (const auto& [peer, status] : messenger_->Peers()) {
    recovering = recovering || (status.alive && status.state.recovering);
  }
  if (!recovering) return absl::OkStatus();
  return absl::UnavailableError("a range lacks a replica, or one has yet to catch up");
}

std::optional<kv::Refusal> Node::CheckGatewayClock(const kv::BatchRequest& request) {
  // What ends transactions frees what others wait for, and is right at any time.
  if (!request.requests.empty() && kv::InfoOf(request.requests[0]).settles) return std::nullopt;
  if (const absl::Status status = CheckClock(); !status.ok()) {
    return kv::Unavailable{std::string(status.message())};
  }
  if (!request.txn.is_historical() && request.txn.read_ts <= clock_monitor_.distrusted_until()) {
    return kv::TxnAborted{"it began while the clock of its node was out of bounds"};
  }
  return std::nullopt;
}

Task<std::optional<kv::BatchResponse>> Node::SendTo(kv::NodeId node, kv::BatchRequest request) {
  if (auto refusal = CheckGatewayClock(request)) {
    kv::BatchResponse response;
    response.result = *std::move(refusal);
    response.read_ts = request.txn.read_ts;
    co_return response;
  }
  SampleKeys(seams_.monitor, request);
  if (node != options_.id) {
    front_->NoteSent(request);
    if (remote_commits_->AppliesTo(request)) {
      co_return co_await remote_commits_->Call(node, std::move(request));
    }
    co_return co_await messenger_->Call(node, std::move(request));
  }
  if (auto own = db_->Answer(request)) co_return own;
  Promise<std::optional<kv::BatchResponse>> promise;
  front_->Execute(std::move(request),
                  [promise](kv::BatchResponse response) { promise.Set(std::move(response)); });
  Future<std::optional<kv::BatchResponse>> future = promise.GetFuture();
  co_return co_await std::move(future);
}

Task<std::optional<kv::BatchResponse>> Node::SendBriefly(kv::NodeId node, kv::BatchRequest request,
                                                         int64_t patience_ns) {
  if (node == options_.id || CheckGatewayClock(request)) return SendTo(node, std::move(request));
  SampleKeys(seams_.monitor, request);
  front_->NoteSent(request);
  return messenger_->CallBriefly(node, std::move(request), patience_ns);
}

// The store looks at the clock itself.
bool Node::TryRead(const kv::LocalRead& read, kv::LocalValue* value) {
  const bool distrusted = read.txn.valid() && read.read_ts <= clock_monitor_.distrusted_until();
  if (distrusted || !store_->TryRead(read, value)) return false;
  front_->admission().CountForeground();
  SampleKey(seams_.monitor, read.range, read.key);
  return true;
}

}  // namespace steno::server
