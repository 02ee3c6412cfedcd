// Node: everything that makes a member of a cluster, over the seams, with nothing chosen yet.
//
//        sessions ──► sql::SessionFactory ──► txn::GatewayDb ──► txn::Router
//                                                                   │ SendTo(node)
//                                        this node ┌────────────────┴──────────┐ another
//                                                  ▼                           ▼
//   Engine, RaftLog ◄────────────────────── store::Store ◄── requests ── store::Messenger
//   BlockingRunner                                                             │
//                                                                         kv::Transport
//
// The program gives it threads, sockets and disks (server/server.h); the simulator gives it virtual
// time, a network that fails and disks that forget (sim/). The code in between is the same.
//
// A node whose clock cannot be vouched for refuses what relies on it, and when its clock is good
// again it ends the transactions that began before: their timestamps may be of the bad time.
//
// Thread-safe. Destroying a Node while its executor still runs work of it is only allowed where
// that work can no longer begin (a stopped executor, a simulated crash).
#pragma once

#include <atomic>
#include <functional>
#include <limits>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "base/memory_pool.h"
#include "base/rng.h"
#include "coord/coordination.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/local_reads.h"
#include "kv/api/transport.h"
#include "kv/api/txn.h"
#include "kv/cluster/clock_monitor.h"
#include "kv/hlc/hybrid_clock.h"
#include "kv/storage/engine.h"
#include "kv/storage/raft_log.h"
#include "kv/store/store.h"
#include "kv/txn/commit/published_goals.h"
#include "kv/txn/commit/replication_factors.h"
#include "kv/txn/db.h"
#include "kv/txn/range_cache.h"
#include "kv/txn/router.h"
#include "runtime/clock.h"
#include "runtime/executor.h"
#include "server/cluster/placement_driver.h"
#include "server/disk/txn_overflow.h"
#include "server/remote_commits.h"
#include "server/services/backup_service.h"
#include "server/services/node_access.h"
#include "server/store_front.h"
#include "sql/catalog/catalog.h"
#include "sql/session/factory.h"
#include "sql/session/session.h"
#include "sql/types/spill/spill.h"

namespace steno::server {

class Migration;
class Relay;
class Retention;
class Workers;

// What a node is made of. All outlive it.
struct NodeSeams {
  const Clock* clock = nullptr;
  // For statements, which may compute for long.
  Executor* executor = nullptr;
  // For ticks, heartbeats and what replicas have to do, which must not wait for statements.
  Executor* store_executor = nullptr;
  // For transaction heartbeats, lease renewals and the settings watcher. It runs no SQL either.
  Executor* control_executor = nullptr;
  // See store::StoreOptions. May be empty.
  std::function<void(Work)> put_off;
  kv::Transport* transport = nullptr;
  storage::Engine* engine = nullptr;
  storage::RaftLog* log = nullptr;
  BlockingRunner* log_writer = nullptr;
  BlockingRunner* background = nullptr;
  BlockingRunner* applier = nullptr;
  std::vector<BlockingRunner*> readers;
  BlockingRunner* collector = nullptr;
  // Differs in each life of each node.
  Rng rng = Rng(0);
  // The disk failed or is damaged: nothing more may be acknowledged.
  std::function<void(absl::Status)> on_fatal;
  // See store::StoreOptions.
  std::function<void(const store::ReplicaIds&)> on_replaced;
  std::function<absl::Status(raft::ReplicaId)> on_replica;
  // Reports the cluster's format when it changes, and again until it returns OK. May be empty.
  std::function<absl::Status(int64_t format)> on_format;
  // Bytes left on the store's disk; empty: enough.
  std::function<int64_t()> free_bytes;
  // The size of that disk. May be empty.
  std::function<int64_t()> disk_bytes;
  // The node, which may be this one, was decommissioned for good. Called again every second, on any
  // thread. May be empty.
  std::function<void(kv::NodeId)> on_removed;
  // For rows that statements have no memory for; null: those fail.
  sql::SpillSpace* spill = nullptr;
  // What others are told who ask kDescribeQuestion; empty: nothing.
  std::function<std::string()> describe;
  // Null: nothing is recorded.
  monitor::Monitor* monitor = nullptr;
  // Null: the node runs no subscriptions or scheduled jobs, and expires no slots.
  sql::SourceConnector* sources = nullptr;
};

// To all nodes, by NodeAccess::AskOthers. SQL's questions begin with lower bytes.
inline constexpr char kDescribeQuestion[] = "\x80";

struct NodeOptions {
  kv::NodeId id;
  // See store::StoreOptions.
  raft::ReplicaId lost_replica;
  int64_t max_offset_us = hlc::kMaxOffsetUsDefault;
  store::Tuning tuning;
  txn::Thresholds thresholds;
  int64_t large_change_rows = sql::kLargeChangeRows;
  // See store::StoreOptions.
  int64_t reserve_bytes = 0;
  // See sql::SessionFactoryOptions.
  sql::DroppedRowsOptions dropped_rows;
  int64_t replace_after_ns = 0;
  std::string locality = {};
  uint64_t system_id = 0;   // see sql::SessionFactoryOptions
  int connections_max = 0;  // likewise
  // What its statements and transactions may keep together.
  int64_t statement_memory_bytes = std::numeric_limits<int64_t>::max();
  bool has_old_store = false;  // see Migration
  // If set, commits use these replication factors instead of the tables'. For the simulator.
  std::function<uint32_t(kv::KeyView)> factor_of = nullptr;
};

class Node : public txn::NodeSender, public kv::LocalReads {
 public:
  Node(NodeOptions options, NodeSeams seams);
  ~Node() override;

  // Begins to take part. `peers`: the other nodes that are known by now.
  void Start(const std::vector<kv::NodeId>& peers);
  void AddPeer(kv::NodeId peer);
  // Nothing is sent to it any more, unless it is added again.
  void RemovePeer(kv::NodeId peer);

  // Clients finish, and the node will drain: it counts as not healthy, and peers choose others.
  void AnnounceDrain() {
    leaving_.store(true);
    coordination_->relay.Close();
  }
  // Leadership is handed over, and not taken any more; `done` when it is. Until then, and through
  // other nodes after it, this one serves on.
  void Drain(Work done);

  sql::SessionFactory* sessions() { return sessions_.get(); }
  const sql::SessionServices& sql_services() const;
  kv::Db* db() { return db_.get(); }
  const txn::CommitRouteCounts& commit_routes() const { return db_->commit_routes(); }
  coord::Coordination& coordination() { return *coordination_; }
  store::Store& store() { return *store_; }
  StoreFront& front() { return *front_; }
  const RemoteCommits& remote_commits() const { return *remote_commits_; }
  NodeRegistry& registry() { return *registry_; }
  const PlacementStats& placement_stats() const { return placement_->stats(); }
  BackupService& backups() { return *backups_; }
  // Null without NodeSeams::sources.
  const Workers* workers() const { return workers_.get(); }
  const kv::ClusterSettings& cluster_settings() const { return cluster_settings_; }
  NodeAccess& access() { return *access_; }
  const MemoryPool& statement_memory() const { return statement_memory_; }
  store::Messenger& messenger() { return *messenger_; }
  cluster::ClockMonitor& clock_monitor() { return clock_monitor_; }
  hlc::HybridClock& clock() { return clock_; }
  size_t relayed_peers() const;
  // OK if the node's clock can be relied on.
  absl::Status CheckClock();
  // OK unless the node cannot hold leases for long, because its clock was ahead before a restart.
  absl::Status CheckClockBound() const;
  // OK unless so many peers have wrong clocks that the good ones need every vote.
  absl::Status CheckPeerClocks() const;
  // OK if statements can be answered through this node now, as far as it knows without asking: its
  // clock is good, it is not draining, somebody leads, and it has lately read the first range.
  absl::Status CheckHealth();
  // OK if, as far as is known, this node's replicas have caught up and no range lacks a voter:
  // another node may go now.
  absl::Status CheckRecovered();

  // NodeSender.
  Task<std::optional<kv::BatchResponse>> SendTo(kv::NodeId node, kv::BatchRequest request) override;
  Task<std::optional<kv::BatchResponse>> SendBriefly(kv::NodeId node, kv::BatchRequest request,
                                                     int64_t patience_ns) override;
  bool SendsNodeBatches() const override { return true; }
  // LocalReads.
  bool TryRead(const kv::LocalRead& read, kv::LocalValue* value) override;
  kv::Borrowed Borrows(kv::RangeId range, kv::KeyView key, bool is_first) override {
    return store_->Borrows(range, key, is_first);
  }

 private:
  std::unique_ptr<Relay> MakeRelay();
  std::vector<kv::NodeId> PeerIds() const;
  txn::GatewayOptions MakeGatewayOptions();
  sql::DroppedRowsOptions MakeDroppedRowsOptions();
  store::StoreOptions MakeStoreOptions();
  void Answer(std::string question, std::function<void(std::string)> reply);
  bool HearsAllNodes() const;
  bool KnowsLeader() const;
  void OnRemoved(kv::NodeId node);
  std::optional<kv::Refusal> CheckGatewayClock(const kv::BatchRequest& request);

  // Tells the log when the clock becomes bad and when it is good again.
  void LogClock(const absl::Status& status);

  enum class ClockSeen { kNotYet, kGood, kBad };

  const NodeOptions options_;
  NodeSeams seams_;
  std::atomic<bool> leaving_ = false;
  std::atomic<ClockSeen> clock_seen_ = ClockSeen::kNotYet;  // as logged
  // When the settings were last read, or else when the node started.
  std::atomic<int64_t> served_ns_ = seams_.clock->MonotonicNs();
  hlc::HybridClock clock_;
  cluster::ClockMonitor clock_monitor_;
  const std::unique_ptr<Relay> relay_;
  Inquiries inquiries_;
  kv::ClusterSettings cluster_settings_;
  const std::unique_ptr<Retention> retention_;
  const std::unique_ptr<Migration> migration_;
  // What the planner publishes.
  struct {
    txn::ReplicationFactors factors{cluster::kReplicationFactor};
    txn::PublishedGoals goals;
  } published_;
  std::unique_ptr<store::Messenger> messenger_;
  std::unique_ptr<store::Store> store_;
  MemoryPool statement_memory_;
  std::unique_ptr<StoreFront> front_;
  std::unique_ptr<RemoteCommits> remote_commits_;
  txn::RangeCache ranges_;
  std::unique_ptr<txn::Router> router_;
  std::unique_ptr<TxnOverflow> txn_overflow_;  // null: there is no space for it
  std::unique_ptr<txn::GatewayDb> db_;
  std::unique_ptr<BackupService> backups_;
  std::unique_ptr<NodeRegistry> registry_;
  std::unique_ptr<PlacementDriver> placement_;
  TaskScope watches_;    // the settings, the registry and the planner
  TaskScope range_map_;  // writes to it
  sql::Catalog catalog_{&statement_memory_};
  std::unique_ptr<NodeAccess> access_;
  std::unique_ptr<coord::Coordination> coordination_;
  std::unique_ptr<sql::SessionFactoryImpl> sessions_;
  std::unique_ptr<Workers> workers_;
  TaskScope answers_;  // to other nodes

  absl::Mutex mu_;
  std::set<kv::NodeId> nodes_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::server
