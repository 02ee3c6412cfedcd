#include "sim/cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/checksum.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "kv/mvcc/mvcc.h"
#include "kv/txn/commit/commit_route.h"
#include "server/membership.h"
#include "sql/catalog/bootstrap.h"
#include "sql/replication/source.h"
#include "sql/types/errors.h"

namespace steno::sim {
namespace {

uint32_t FactorByChecksum(kv::KeyView key) {
  return static_cast<uint32_t>(1 + Checksum(key) % 3 * 2);
}

constexpr kv::RangeId kRange(1);
constexpr int64_t kEngineCacheBytes = 1 << 20;
// Proposals of one moment meet.
constexpr int64_t kPutOffNs = 100'000;
constexpr int64_t kDiskBytes = int64_t{100} << 30;
constexpr int64_t kDiskReserveBytes = int64_t{1} << 30;

int64_t FreeBytesAt(DiskLevel level) {
  switch (level) {
    case DiskLevel::kRoomy:
      return kDiskBytes / 2;
    case DiskLevel::kShort:
      return 2 * kDiskReserveBytes;
    case DiskLevel::kFull:
      return kDiskReserveBytes / 4 * 3;
    case DiskLevel::kExhausted:
      break;
  }
  return 0;
}

class NoPublishers final : public sql::SourceConnector {
 public:
  sql::SqlStatus Validate(const std::string&) const override { return {}; }
  Task<sql::SqlResult<std::unique_ptr<sql::SourceConnection>>> Connect(
      sql::SourceOptions) override {
    co_return sql::errors::Make(sql::sqlstate::kConnectionFailure,
                                "the simulated network has no publisher");
  }
};

}  // namespace

SimCluster::SimCluster(SimScheduler* scheduler, SimNetwork* network, ClusterOptions options,
                       Rng rng, std::function<void(std::string)> on_violation)
    : scheduler_(scheduler),
      network_(network),
      options_(options),
      rng_(rng),
      on_violation_(std::move(on_violation)) {
  for (int n = 0; n < options_.nodes; ++n) MakeMachine();
}

void SimCluster::MakeMachine() {
  const int64_t boot_ns = rng_.Between(1, 1'000'000) * kNsPerSecond / 1000;
  const int64_t drift_ppm = rng_.Between(-options_.drift_ppm_max, options_.drift_ppm_max);
  machines_.push_back(std::make_unique<Machine>(scheduler_, boot_ns, drift_ppm));
}

void SimCluster::AddMachine() {
  const std::vector<int> others = members();
  MakeMachine();
  // A real node gets its id from a running one, so its --join must name the later nodes too.
  const auto is_first_and_runs = [this](int n) { return n < options_.nodes && running(n); };
  if (std::ranges::none_of(others, is_first_and_runs)) {
    for (const int n : others) machines_.back()->peer_file.insert(id(n));
  }
  Restart(size() - 1);
}

void SimCluster::Lose(int n) {
  machines_[n]->lost = true;
  if (running(n)) Crash(n, CrashKind::kPowerCut);
}

std::vector<int> SimCluster::members() const {
  std::vector<int> members;
  for (int n = 0; n < size(); ++n) {
    if (!lost(n)) members.push_back(n);
  }
  return members;
}

SimCluster::~SimCluster() {
  CrashAll();
}

void SimCluster::CrashAll() {
  for (int n = 0; n < size(); ++n) {
    if (running(n)) Crash(n, CrashKind::kProcess);
  }
}

std::string SimCluster::LocalityOf(int n) const {
  if (!options_.localities.empty()) return options_.localities.at(n);
  if (options_.regions) return fmt::format("region={},zone={}", region(n), n / 3);
  return options_.zones == 0 ? "" : fmt::format("zone={}", zone(n));
}

std::map<kv::NodeId, std::string> SimCluster::Staying() {
  std::map<kv::NodeId, std::string> staying;
  std::optional<kv::NodeRecords> records;
  for (const int n : members()) {
    staying[id(n)] = LocalityOf(n);
    if (!records.has_value() && running(n)) records = node(n).registry().records();
  }
  for (const auto& [member, record] : records.value_or(kv::NodeRecords())) {
    if (record.status != kv::NodeStatus::kActive) staying.erase(member);
  }
  return staying;
}

absl::Status SimCluster::OpenStore(int n, Life* life) {
  Machine& machine = *machines_[n];
  storage::RocksEngine::Options engine;
  engine.dir = "/state";
  engine.memory_disk = &machine.disk;
  engine.cache_bytes = kEngineCacheBytes;
  ASSIGN_OR_RETURN(life->engine, storage::RocksEngine::Open(engine));
  storage::RaftLog::Options log;
  log.store_seed = id(n).value();
  log.segment_bytes = options_.segment_bytes;
  log.prefill_bytes = 0;
  log.cache_bytes = options_.segment_bytes;
  auto opened = storage::RaftLog::Open(&machine.files, "/raft", log);
  if (!opened.ok() && machine.disk_speed.may_fail) {
    // The failure that the nemesis set hit the recovery: whoever watches the process starts it
    // again, on a disk that works.
    ++counters_["disk failures in recovery"];
    machine.disk_speed.may_fail = false;
    machine.files.Crash(rng_);
    opened = storage::RaftLog::Open(&machine.files, "/raft", log);
  }
  if (!opened.ok()) return opened.status();
  life->log = *std::move(opened);
  return absl::OkStatus();
}

void SimCluster::FailDisk(int n, bool sync, uint64_t nth) {
  Machine& machine = *machines_[n];
  machine.disk_speed.may_fail = true;
  sync ? machine.files.FailSync(nth) : machine.files.FailWrite(nth);
}

void SimCluster::Corrupt(int n, const kv::Key& key) {
  // An old deletion, so that no reader notices.
  storage::WriteBatch batch;
  mvcc::Delete(&batch, key, CorruptTime());
  const absl::Status written = machines_[n]->life->engine->Write(std::move(batch));
  CHECK(written.ok()) << written;
}

void SimCluster::SaveImage(int n) {
  Machine& machine = *machines_[n];
  machine.disk_image.CopyFrom(machine.disk, "/state");
  machine.log_image.clear();
  const auto names = machine.files.List("/raft");
  CHECK(names.ok()) << names.status();
  for (const std::string& name : *names) {
    machine.log_image["/raft/" + name] = machine.files.Contents("/raft/" + name);
  }
}

void SimCluster::RestoreImage(int n) {
  Machine& machine = *machines_[n];
  machine.disk.CopyFrom(machine.disk_image, "/state");
  const auto names = machine.files.List("/raft");
  CHECK(names.ok()) << names.status();
  for (const std::string& name : *names) CHECK(machine.files.Remove("/raft/" + name).ok());
  for (const auto& [path, content] : machine.log_image) machine.files.SetContents(path, content);
}

void SimCluster::SimulateBacklog(int n, bool backlog) {
  if (running(n)) machines_[n]->life->engine->SimulateBacklog(backlog);
}

void SimCluster::Start() {
  for (int n = 0; n < size(); ++n) Restart(n);
}

server::NodeSeams SimCluster::SeamsOf(int n, Life* life) {
  server::NodeSeams seams;
  seams.clock = &machines_[n]->clock;
  seams.executor = life->executor.get();
  seams.store_executor = life->executor.get();
  seams.control_executor = life->executor.get();
  seams.put_off = [executor = life->executor.get()](Work work) {
    executor->PostAfter(kPutOffNs, std::move(work));
  };
  seams.transport = life->transport.get();
  seams.engine = life->engine.get();
  seams.log = life->log.get();
  seams.log_writer = life->log_writer.get();
  seams.background = life->background.get();
  seams.applier = life->applier.get();
  for (const auto& reader : life->readers) seams.readers.push_back(reader.get());
  seams.collector = life->collector.get();
  seams.rng = rng_.Fork();
  seams.on_fatal = [this, n, number = machines_[n]->lives](const absl::Status& status) {
    OnFatal(n, number, status);
  };
  // A decommissioned node exits, and nobody starts it again.
  seams.on_removed = [this, n](kv::NodeId node) {
    if (node != id(n) || std::exchange(machines_[n]->lost, true)) return;
    ++counters_["nodes decommissioned"];
    scheduler_->After(0, kWorld, [this, n] { Lose(n); });
  };
  // Row buffers shrink together with the transactions' write buffers.
  life->spill.set_buffer_bytes(
      std::min(life->spill.buffer_bytes(), options_.thresholds.memory_bytes));
  seams.spill = &life->spill;
  if (options_.disks_fill) {
    seams.free_bytes = [this, n] { return FreeBytesAt(machines_[n]->disk_level); };
    seams.disk_bytes = [] { return kDiskBytes; };
  }
  static auto& publishers = *new NoPublishers;
  if (options_.runs_all_jobs) seams.sources = &publishers;
  return seams;
}

void SimCluster::Restart(int n) {
  if (lost(n)) return;
  CHECK(!running(n));
  Machine& machine = *machines_[n];
  const uint64_t number = ++machine.lives;
  auto life = std::make_unique<Life>();
  life->process = scheduler_->NewProcess();
  life->executor = std::make_unique<SimExecutor>(scheduler_, life->process, rng_.Fork());
  life->log_writer = std::make_unique<SimBlockingRunner>(scheduler_, life->process,
                                                         &machine.disk_speed, rng_.Fork());
  life->background = std::make_unique<SimBlockingRunner>(scheduler_, life->process,
                                                         &machine.disk_speed, rng_.Fork());
  life->applier = std::make_unique<SimBlockingRunner>(scheduler_, life->process,
                                                      &machine.disk_speed, rng_.Fork());
  // As many as a server has. A single one queues up minutes of reads behind a slow disk.
  const size_t readers = options_.tuning.prefetch == range::PrefetchMode::kAlways ? 16 : 0;
  while (life->readers.size() < readers) {
    life->readers.push_back(std::make_unique<SimBlockingRunner>(scheduler_, life->process,
                                                                &machine.disk_speed, rng_.Fork()));
  }
  life->collector = std::make_unique<SimBlockingRunner>(scheduler_, life->process,
                                                        &machine.disk_speed, rng_.Fork());
  life->transport = network_->Attach(id(n), life->process);
  if (const absl::Status opened = OpenStore(n, life.get()); !opened.ok()) {
    return on_violation_(fmt::format("node {} cannot start: {}", n + 1, opened.ToString()));
  }
  if (n == 0 && number == 1) {
    std::vector<kv::Write> writes = sql::BootstrapWrites();
    for (const auto& [setting, value] :
         {std::pair(&kv::kGcTtl, options_.gc_ttl_ms), std::pair(&kv::kFormat, options_.format),
          std::pair(&kv::kMergeAfter, options_.merge_after_ms),
          std::pair(&kv::kClosedTimestampLag, options_.closed_lag_ms),
          std::pair(&kv::kAuditInterval, options_.audit_interval_ms)}) {
      kv::Key key = kv::keys::Setting(setting->name);
      std::erase_if(writes, [&key](const kv::Write& write) { return write.key == key; });
      writes.push_back({std::move(key), std::to_string(value)});
    }
    const absl::Status status =
        store::BootstrapStore(life->engine.get(), life->log.get(), id(n), writes,
                              kv::Timestamp::FromWall(machine.clock.WallUs()));
    CHECK(status.ok()) << status;
  }
  const server::NodeOptions options{
      .id = id(n),
      .tuning = options_.tuning,
      .thresholds = options_.thresholds,
      .large_change_rows = options_.large_change_rows,
      .reserve_bytes = options_.disks_fill ? kDiskReserveBytes : 0,
      .dropped_rows = options_.dropped_rows,
      .replace_after_ns = options_.replace_after_ns,
      .locality = LocalityOf(n),
      .statement_memory_bytes = options_.statement_memory_bytes,
      .factor_of = options_.mixes_factors ? FactorByChecksum : nullptr};
  life->node = std::make_unique<server::Node>(options, SeamsOf(n, life.get()));
  life->book.SetSelf({.node = id(n), .started_at_us = machine.clock.WallUs()});
  life->disk_watch = std::make_unique<server::DiskWatch>(
      life->log_writer.get(), life->applier.get(),
      [node = life->node.get()] { return node->store().turns(); });
  life->clients = std::make_unique<TaskScope>();
  machine.life = std::move(life);
  machine.life->node->Start({});
  if (options_.runs_all_jobs) machine.life->node->backups().Watch();
  Gossip(n, 0);
  WatchDisk(n, number);
}

void SimCluster::Gossip(int n, int round) {
  using server::Membership;
  const server::AddressBook& book = machines_[n]->life->book;
  const bool forming =
      round < Membership::kFormingRounds && std::ssize(book.Members()) < options_.nodes;
  const int64_t pause_ms = round == 0 ? 1
                           : forming  ? Membership::kFormingIntervalMs
                                      : Membership::kIntervalMs;
  scheduler_->After(pause_ms * kNsPerMs, machines_[n]->life->process, [this, n, round, &book] {
    std::set<kv::NodeId>& known = machines_[n]->peer_file;
    for (const auto& [node, address] : book.Members()) known.insert(node);
    for (int peer = 0; peer < size(); ++peer) {
      // The first nodes are those of --join.
      if (peer == n || (peer >= options_.nodes && !known.contains(id(peer)))) continue;
      if (!running(peer) || paused(peer) || !network_->Connects(id(n), id(peer))) continue;
      Learn(peer, book.Entries());
      Learn(n, machines_[peer]->life->book.Entries());
    }
    Gossip(n, round + 1);
  });
}

void SimCluster::Learn(int n, const std::vector<rpc::NodeAddress>& entries) {
  Life& life = *machines_[n]->life;
  for (const rpc::NodeAddress& peer : life.book.Merge(entries)) life.node->AddPeer(peer.node);
}

// As the program's watching thread does.
void SimCluster::WatchDisk(int n, uint64_t life) {
  scheduler_->After(server::DiskWatch::kIntervalNs, machines_[n]->life->process, [this, n, life] {
    const absl::Status status = machines_[n]->life->disk_watch->Look();
    if (status.ok()) return WatchDisk(n, life);
    ++counters_["hung disks noticed"];
    OnFatal(n, life, status);
  });
}

void SimCluster::Crash(int n, CrashKind kind) {
  Machine& machine = *machines_[n];
  CHECK(machine.life != nullptr);
  scheduler_->Trace("crash");
  CollectStats(n);
  network_->Detach(id(n));
  scheduler_->Kill(machine.life->process);
  CutLogWriteShort(&machine);
  machine.life->clients.reset();
  machine.life->connections.clear();
  machine.life->node.reset();
  machine.life.reset();
  ++counters_[kind == CrashKind::kPowerCut ? "power cuts" : "process crashes"];
  if (kind == CrashKind::kPowerCut) {
    machine.files.Crash(rng_);
  } else {
    machine.files.Kill();
  }
  if (on_crash_) on_crash_(n);
}

// Most often it is between the write and the sync.
void SimCluster::CutLogWriteShort(Machine* machine) {
  SimBlockingRunner& writer = *machine->life->log_writer;
  if (!writer.in_the_midst()) return;
  ++counters_["log writes cut short"];
  machine->files.StopAfter(rng_.Chance(1, 2) ? 1 : rng_.Below(8));
  writer.FinishEffect();
}

void SimCluster::OnFatal(int n, uint64_t life, const absl::Status& status) {
  Machine& machine = *machines_[n];
  if (machine.lives != life || machine.life == nullptr) return;
  if (!scheduler_->alive(machine.life->process)) return;  // it has said so before
  scheduler_->Trace(std::string_view(status.ToString()));
  ++counters_["disk failures noticed"];
  // From here on nothing of it reaches the outside.
  scheduler_->Kill(machine.life->process);
  network_->Detach(id(n));
  scheduler_->After(0, kWorld, [this, n, life] {
    if (machines_[n]->lives == life && running(n)) on_fatal_(n);
  });
}

bool SimCluster::paused(int n) const {
  return running(n) && scheduler_->paused(machines_[n]->life->process);
}

void SimCluster::Pause(int n) {
  if (running(n)) scheduler_->Pause(machines_[n]->life->process);
}

void SimCluster::Resume(int n) {
  if (running(n)) scheduler_->Resume(machines_[n]->life->process);
}

void SimCluster::CancelStatements(int n) {
  if (!running(n)) return;
  for (auto& [client, connection] : machines_[n]->life->connections) connection->Cancel();
}

Gateway SimCluster::gateway(int n, int client) {
  Life& life = *machines_[n]->life;
  std::unique_ptr<SqlConnection>& connection = life.connections[client];
  if (connection == nullptr) {
    connection = std::make_unique<SqlConnection>(
        life.node->sessions(), client, [this, n](std::string_view line) {
          scheduler_->Trace(line);
          if (!options_.print_sql) return;
          fmt::print("{:.6f} n{} {}\n", static_cast<double>(scheduler_->now_ns()) / kNsPerSecond,
                     n + 1, line);
        });
  }
  return {life.node->db(), connection.get(), &life.node->coordination()};
}

void SimCluster::SpawnClient(int n, Task<void> task) {
  Life& life = *machines_[n]->life;
  life.clients->Spawn(life.executor.get(), std::move(task));
}

std::vector<store::RangeStatus> SimCluster::Statuses(int n) {
  if (!running(n)) return {};
  // The answer comes at once, or behind what waits on the strand: too late for this call.
  auto found = std::make_shared<std::vector<store::RangeStatus>>();
  node(n).store().Status([found](std::vector<store::RangeStatus> all) { *found = std::move(all); });
  // Replicas that wait for their state are none yet.
  std::erase_if(*found, [](const auto& status) { return !status.descriptor.id.valid(); });
  return std::move(*found);
}

std::optional<store::RangeStatus> SimCluster::Status(int n) {
  for (store::RangeStatus& status : Statuses(n)) {
    if (status.descriptor.id == kRange) return std::move(status);
  }
  return std::nullopt;
}

void SimCluster::CollectStats(int n) {
  const server::PlacementStats& placement = node(n).placement_stats();
  counters_["follower reads"] += node(n).store().follower_reads();
  counters_["quorums completed by gateways"] += node(n).remote_commits().completed();
  for (size_t i = 0; i < txn::kCommitRoutes; ++i) {
    const auto route = static_cast<txn::CommitRoute>(i);
    counters_[fmt::format("commit route: {}", txn::RouteName(route))] +=
        node(n).commit_routes().Of(route);
  }
  counters_["planner orders"] += placement.orders;
  counters_["audits"] += placement.audits;
  counters_["audit differences"] += placement.audit_differences;
  for (const store::RangeStatus& status : Statuses(n)) {
    counters_["replicas of merged ranges"] += status.descriptor.has_merged;
    counters_["quiescent replicas"] += status.quiescent;
    counters_["reads served"] += status.stats.reads;
    counters_["read leases recalled"] += status.stats.read_lease_recalls;
    counters_["commits"] += status.stats.commits;
    counters_["refresh failures"] += status.stats.refresh_failures;
    counters_["deadlocks"] += status.stats.deadlocks;
    counters_["lock waits"] += status.stats.lock_waits;
    counters_["writes throttled"] += status.stats.throttled_writes;
    counters_["gap locks"] += status.stats.gap_locks;
    counters_["gap locks: keys recalled"] += status.stats.recalled_gap_keys;
    counters_["reservation waits"] += status.stats.reservation_waits;
    for (size_t i = 0; i < concurrency::kReservationEvents.size(); ++i) {
      counters_[fmt::format("reservations: {}", concurrency::kReservationEvents[i])] +=
          status.stats.reservation_events[i];
    }
    counters_["snapshots installed"] += status.stats.snapshots_installed;
    counters_["leaders elected"] += status.stats.leaderships;
    counters_["leadership handed over"] += status.stats.hand_overs;
    counters_["log truncations"] += status.stats.truncations;
  }
  counters_["spill files"] += machines_[n]->life->spill.files();
  counters_["ssts taken in"] += engine(n).Stats().ssts;
  counters_["versions collected"] += node(n).store().gc_stats().collected_versions;
}

void SimCluster::CollectStats() {
  for (int n = 0; n < size(); ++n) {
    if (running(n)) CollectStats(n);
  }
}

}  // namespace steno::sim
