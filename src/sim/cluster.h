// SimCluster: machines with their disks and clocks, and the lives of the nodes on them.
//
//   machine (outlives crashes)              life (ends with a crash)
//   ├─ SimClock                             ├─ SimExecutor, SimBlockingRunner x4
//   ├─ MemoryDisk      state engine    ◄────┤─ RocksEngine, RaftLog
//   └─ MemFileSystem   raft log, ids        └─ server::Node, its clients: connections, tasks
//
// A crash drops the queued work of the life, then the clients that are on it, the node, and last
// the engine and the log over the disk: what the engine had not flushed is gone, and of the log
// what was not synced may be lost, kept or torn. A write of the log that is under way has got as
// far as one of its writes and syncs of files. Thread-compatible.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "kv/storage/mem_file_system.h"
#include "kv/storage/raft_log.h"
#include "kv/storage/rocks_engine.h"
#include "runtime/task.h"
#include "server/cluster/address_book.h"
#include "server/disk_watch.h"
#include "server/node.h"
#include "sim/memory_spill.h"
#include "sim/network.h"
#include "sim/scheduler.h"
#include "sim/seams.h"
#include "sim/sql_connection.h"

namespace steno::sim {

struct ClusterOptions {
  int nodes = 3;
  // Small, so that truncation, flushes, snapshots and evaluation in pieces happen often.
  store::Tuning tuning = {.evaluation_steps = 2,
                          .apply_here_bytes_max = 200,
                          .sst_bytes_min = 200,
                          .keep_log_bytes = 8 << 10,
                          .flush_log_bytes = 16 << 10,
                          .keep_log_bytes_max = 32 << 10,
                          .keep_live_log_bytes_max = 64 << 10,
                          .home_stable_ns = 5'000'000'000,
                          .impairment_samples = 6,
                          .gc = {.trigger = {.versions = 20, .share = 0},
                                 .piece_versions = 20,
                                 .piece_keys = 20,
                                 .reclaim_versions = 500}};
  txn::Thresholds thresholds = {};
  int64_t large_change_rows = sql::kLargeChangeRows;
  int64_t statement_memory_bytes = INT64_MAX;
  // Commits treat neighboring keys as if their replication factors differed.
  bool mixes_factors = false;
  // Nodes are spread over so many zones in turn; 0: they have no locality.
  int zones = 0;
  // In place of `zones`: node ids are in the regions r1, r2 and r0 in turn, as for
  // SimNetwork::SetDistances, and each node of a region is in a zone of its own.
  bool regions = false;
  // In place of both: the locality of each machine.
  std::vector<std::string> localities = {};
  // Cluster settings, in their units.
  int64_t format = kv::kFormat.highest;
  int64_t merge_after_ms = kv::kMergeAfter.default_value;
  int64_t audit_interval_ms = kv::kAuditInterval.default_value;
  int64_t closed_lag_ms = kv::kClosedTimestampLag.default_value;
  // How long a node is unreachable before a spare one gets its replicas; 0: never.
  int64_t replace_after_ns = 0;
  uint64_t segment_bytes = 16 << 10;
  int64_t drift_ppm_max = 200;
  sql::DroppedRowsOptions dropped_rows = {};
  // Short, so that what workloads read is collected meanwhile wherever nothing keeps it.
  int64_t gc_ttl_ms = 500;
  // Nodes watch their disks' free space, which SetDiskLevel changes.
  bool disks_fill = false;
  // Nodes also run the jobs that only a server starts: those of replication and of backups.
  bool runs_all_jobs = false;
  // Prints what clients say in SQL, and what they are told.
  bool print_sql = false;
};

enum class CrashKind {
  kProcess,   // every write arrived
  kPowerCut,  // unsynced bytes are lost, kept or torn
};

enum class DiskLevel {
  kRoomy,
  kShort,      // dropped rows are cleared early, and replicas move away
  kFull,       // below the reserve: only writes that free space are taken
  kExhausted,  // no appends either
};

// How often what happened, for "sometimes" claims.
using Counters = std::map<std::string, uint64_t>;

// What a client speaks to: one node, through KV or through SQL. Valid for a life of the node.
struct Gateway {
  kv::Db* db = nullptr;
  SqlConnection* sql = nullptr;
  coord::Coordination* coordination = nullptr;
};

class SimCluster {
 public:
  // `on_violation`: something that must never happen did.
  SimCluster(SimScheduler* scheduler, SimNetwork* network, ClusterOptions options, Rng rng,
             std::function<void(std::string)> on_violation);
  ~SimCluster();

  // Bootstraps node 1 and starts all; the others are filled by replication.
  void Start();

  int size() const { return static_cast<int>(machines_.size()); }
  bool running(int n) const { return machines_[n]->life != nullptr; }
  // The machines that are not lost for good.
  std::vector<int> members() const;
  // Node `n` never runs again.
  void Lose(int n);
  bool lost(int n) const { return machines_[n]->lost; }
  int zone(int n) const { return options_.zones == 0 ? 0 : n % options_.zones; }
  // With options().regions.
  static std::string region(int n) { return "r" + std::to_string(id(n).value() % 3); }
  std::string LocalityOf(int n) const;
  // The localities of the nodes that are neither lost nor being decommissioned.
  std::map<kv::NodeId, std::string> Staying();
  const ClusterOptions& options() const { return options_; }
  // Starts a node with an empty store on a new machine.
  void AddMachine();
  bool paused(int n) const;
  void Crash(int n, CrashKind kind);
  // In the midst of the next write of node n's log, unless its life has ended before.
  // REQUIRES: running(n).
  void StrikeInNextWrite(int n, Work strike) {
    machines_[n]->life->log_writer->StrikeNext(std::move(strike));
  }
  // Every node that runs, for good: what was under way ends while those who are told of it live.
  void CrashAll();
  // Does nothing if the node is lost.
  void Restart(int n);
  void Pause(int n);
  void Resume(int n);

  // REQUIRES: running(n).
  server::Node& node(int n) { return *machines_[n]->life->node; }
  // The same connection each time `client` asks in one life of the node. REQUIRES: running(n).
  Gateway gateway(int n, int client);
  // As CancelRequest would for every connection to the node; nothing where it is down.
  void CancelStatements(int n);
  const storage::RocksEngine& engine(int n) const { return *machines_[n]->life->engine; }
  absl::Status Flush(int n) { return machines_[n]->life->engine->Flush(); }
  const storage::RaftLog& log(int n) const { return *machines_[n]->life->log; }
  // Changes a row behind the back of its replica, as a bad disk or a bug might.
  void Corrupt(int n, const kv::Key& key);
  // Corrupt writes at this time, which is older than any version.
  static kv::Timestamp CorruptTime() { return kv::Timestamp(1); }
  // The nth write, or fsync, of the log from now on fails.
  void FailDisk(int n, bool sync, uint64_t nth);
  // See storage::RocksEngine::SimulateBacklog. It ends with the node's life.
  void SimulateBacklog(int n, bool backlog);
  // Copies the node's disk, and puts that copy back. REQUIRES: !running(n).
  void SaveImage(int n);
  void RestoreImage(int n);
  // It lasts through restarts. Nodes notice it only with options().disks_fill.
  void SetDiskLevel(int n, DiskLevel level) { machines_[n]->disk_level = level; }
  SimClock& clock(int n) { return machines_[n]->clock; }
  DiskSpeed& disk_speed(int n) { return machines_[n]->disk_speed; }
  static kv::NodeId id(int n) { return kv::NodeId(static_cast<uint32_t>(n) + 1); }
  static int machine(kv::NodeId node) { return static_cast<int>(node.value()) - 1; }
  // Runs a client's task in the life of node `n`; a crash destroys it.
  void SpawnClient(int n, Task<void> task);
  // Differs in each life of each node.
  uint64_t life(int n) const { return machines_[n]->lives; }

  // The state of node `n`'s replicas, as far as it can tell at once.
  std::vector<store::RangeStatus> Statuses(int n);
  // The one of range 1, if it has a replica.
  std::optional<store::RangeStatus> Status(int n);
  // The process of node `n` is to end: its disk failed.
  void SetOnFatal(std::function<void(int n)> on_fatal) { on_fatal_ = std::move(on_fatal); }

  // After node `n` has crashed.
  void SetOnCrash(std::function<void(int n)> on_crash) { on_crash_ = std::move(on_crash); }

  Counters& counters() { return counters_; }
  // Adds up what the lives that still run have counted.
  void CollectStats();

 private:
  struct Life {
    ProcessId process;
    std::unique_ptr<SimExecutor> executor;
    std::unique_ptr<storage::RocksEngine> engine;
    std::unique_ptr<storage::RaftLog> log;
    // After the engine, because their unfinished work may hold a staged snapshot.
    std::unique_ptr<SimBlockingRunner> log_writer;
    std::unique_ptr<SimBlockingRunner> background;
    std::unique_ptr<SimBlockingRunner> applier;
    std::vector<std::unique_ptr<SimBlockingRunner>> readers;
    std::unique_ptr<SimBlockingRunner> collector;
    std::unique_ptr<kv::Transport> transport;
    MemorySpill spill;
    server::AddressBook book;
    std::unique_ptr<server::Node> node;
    std::unique_ptr<server::DiskWatch> disk_watch;
    std::map<int, std::unique_ptr<SqlConnection>> connections;  // by client
    std::unique_ptr<TaskScope> clients;
  };
  struct Machine {
    Machine(const SimScheduler* scheduler, int64_t boot_ns, int64_t drift_ppm)
        : clock(scheduler, boot_ns, drift_ppm) {}
    SimClock clock;
    storage::MemoryDisk disk;
    storage::MemFileSystem files;
    storage::MemoryDisk disk_image;
    std::map<std::string, std::string> log_image;  // by path
    DiskSpeed disk_speed;
    DiskLevel disk_level = DiskLevel::kRoomy;
    uint64_t lives = 0;
    bool lost = false;
    std::set<kv::NodeId> peer_file;
    std::unique_ptr<Life> life;
  };

  void MakeMachine();
  absl::Status OpenStore(int n, Life* life);
  server::NodeSeams SeamsOf(int n, Life* life);
  // As server::Membership does: a node knows only the peers that it has heard of in this life,
  // but also calls those of earlier lives.
  void Gossip(int n, int round);
  void Learn(int n, const std::vector<rpc::NodeAddress>& entries);
  void CutLogWriteShort(Machine* machine);
  void OnFatal(int n, uint64_t life, const absl::Status& status);
  void WatchDisk(int n, uint64_t life);
  void CollectStats(int n);

  SimScheduler* const scheduler_;
  SimNetwork* const network_;
  const ClusterOptions options_;
  Rng rng_;
  const std::function<void(std::string)> on_violation_;
  std::function<void(int n)> on_fatal_;
  std::function<void(int n)> on_crash_;
  std::vector<std::unique_ptr<Machine>> machines_;
  Counters counters_;
};

}  // namespace steno::sim
