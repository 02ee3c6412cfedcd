#include "server/server.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/checksum.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "console/console.h"
#include "kv/api/cluster_formats.h"
#include "kv/api/defaults.h"
#include "kv/api/keys.h"
#include "kv/storage/file.h"
#include "kv/storage/replace_file.h"
#include "kv/storage/store_identity.h"
#include "kv/store/messenger.h"
#include "login/authenticator.h"
#include "login/proxies.h"
#include "login/rule_files.h"
#include "net/etcd/server.h"
#include "net/pgclient/connector.h"
#include "net/tcp/address.h"
#include "net/tcp/limits.h"
#include "net/tls/credentials.h"
#include "runtime/event.h"
#include "server/budget/allocator_slack.h"
#include "server/budget/machine_budget.h"
#include "server/cluster/advertise.h"
#include "server/cluster/node_operations.h"
#include "server/cluster/pending_recovery.h"
#include "server/disk/changed_region.h"
#include "server/disk/copied_store.h"
#include "server/disk/disk_failure.h"
#include "server/disk/node_store.h"
#include "server/disk/peer_file.h"
#include "server/disk/replaced_store.h"
#include "server/disk/spill_directory.h"
#include "server/disk/unfinished_store.h"
#include "server/disk/unmigrated_store.h"
#include "server/disk_watch.h"
#include "server/file_budget.h"
#include "server/membership.h"
#include "server/server_impl.h"
#include "server/services/backup_scheduler.h"
#include "server/services/health_service.h"
#include "server/services/monitor_service.h"
#include "server/threads.h"
#include "server/upgrade_guards.h"
#include "sql/catalog/bootstrap.h"

namespace steno::server {
namespace {

// Clients of a node whose leadership nobody takes need not wait for longer to be told.
constexpr int64_t kHandOverMsMax = 2'000;

std::string NewClusterId() {
  Rng rng = Rng::FromEntropy();
  const uint64_t a = rng.Next();
  const uint64_t b = rng.Next();
  return absl::StrFormat("%08x-%04x-4%03x-%04x-%012x", a >> 32, (a >> 16) & 0xffff, a & 0xfff,
                         0x8000 | ((b >> 48) & 0x3fff), b & 0xffffffffffff);
}

uint32_t StoreFormatOf(int64_t cluster_format) {
  static_assert(kNewestFormat == ClusterFormat::kNinth, "each format needs its store format");
  return kv::HasFormat(cluster_format, ClusterFormat::kNinth) ? storage::kStoreFormatOfNinth
                                                              : storage::kStoreFormatOfEighth;
}

int ShardsOf(const ServerOptions& options) {
  return options.store_shards > 0 ? options.store_shards : StoreShardsOf(CpusOfMachine());
}

store::Tuning TuningOf(const ServerOptions& options, const MemoryBudget& memory) {
  return {.shards = static_cast<size_t>(ShardsOf(options)),
          .newest_versions_bytes = static_cast<size_t>(memory.row_cache),
          // Above the memtables, so that they fill before the log's size forces a flush.
          .flush_log_bytes = static_cast<uint64_t>(memory.memtables) / 2 * 3,
          .raft_buffer_bytes = static_cast<uint64_t>(memory.raft_buffers)};
}

// The limits of locks and read spans stay, because other sessions notice when they are exceeded.
void UseSmallThresholds(NodeOptions* node) {
  node->thresholds = {.memory_bytes = 512,
                      .point_intents = 2,
                      .command_keys = 8,
                      .command_bytes = 1024,
                      .chunk_keys = 16,
                      .record_spans = 2,
                      .batch_keys = 2,
                      .present_keys = 1};
  node->tuning.sizes = {.scan_rows = 3, .page_bytes = 512, .resolve_keys = 4, .remove_keys = 4};
}

absl::Status CheckSecurityOptions(const ServerOptions& options) {
  if (options.insecure != options.certs_dir.empty()) {
    return absl::InvalidArgumentError(
        options.insecure ? "--insecure and --certs-dir exclude each other"
                         : "give --certs-dir=DIR, with certificates that steno cert makes, or "
                           "--insecure on a network that you trust");
  }
  if (options.insecure && !options.hba_file.empty()) {
    return absl::InvalidArgumentError("--hba-file needs --certs-dir: --insecure checks no login");
  }
  return absl::OkStatus();
}

// The directory may have been made by an operator or an earlier release. It can also be a volume
// that belongs to root, as in Kubernetes, so a failure does not prevent the start.
void CloseToOtherUsers(const std::string& store_dir) {
  using std::filesystem::perms;
  std::error_code error;
  std::filesystem::permissions(store_dir, perms::group_all | perms::others_all,
                               std::filesystem::perm_options::remove, error);
  if (!error) return;
  LOG_WARN("server: cannot close the store to other users dir={} error={}", store_dir,
           error.message());
}

void ExitWithoutJoining(const std::string& why) {
  LOG_ERROR("server: cannot join: {}", why);
  _exit(1);
}

}  // namespace

Server::Impl::Impl(ServerOptions options) : options_(std::move(options)) {
  // Room for the appends of several ranges that catch up, beside snapshots and scan pages.
  transport_.LimitQueues(
      std::clamp<int64_t>(4 * memory_.raft_buffers, 32 << 20, link::kBulkQueueBytesMax));
}

rpc::Certificates Server::Impl::certificates() const {
  if (options_.insecure) return {};
  tls::Files files = tls::FilesOfNode(options_.certs_dir);
  return {std::move(files.authorities), std::move(files.certificate), std::move(files.key),
          [this] { return credentials_.get(); }};
}

bool Server::Impl::IsOpenToAll() const {
  return options_.insecure &&
         !(tcp::IsLoopback(ports_.rpc.host) && tcp::IsLoopback(ports_.sql.host) &&
           tcp::IsLoopback(ports_.http.host) &&
           (!etcd_port_.has_value() || tcp::IsLoopback(etcd_port_->host)));
}

Server::Impl::~Impl() {
  Stop();
}

absl::Status Server::Impl::Start() {
  RETURN_IF_ERROR(CheckSecurityOptions(options_));
  if (const absl::Status limited = LimitAllocatorSlack(memory_.total); !limited.ok()) {
    LOG_WARN("server: the allocator may hold more memory than planned error={}",
             limited.ToString());
  }
  if (!options_.insecure) {
    ASSIGN_OR_RETURN(credentials_, tls::Credentials::Load(options_.certs_dir, &clock_));
    transport_.Encrypt(credentials_.get());
  }
  ASSIGN_OR_RETURN(login_rules_, login::RuleFiles::Load({options_.hba_file, options_.ident_file},
                                                        &clock_, &metrics_));
  authenticator_ = std::make_unique<login::Authenticator>(login_rules_.get(), &sessions_, &clock_);
  ASSIGN_OR_RETURN(ports_.rpc, tcp::ParseHostPort(options_.listen));
  ASSIGN_OR_RETURN(ports_.sql, tcp::ParseHostPort(options_.sql));
  ASSIGN_OR_RETURN(ports_.http, tcp::ParseHostPort(options_.http));
  if (!options_.etcd.empty()) {
    ASSIGN_OR_RETURN(etcd_port_, tcp::ParseHostPort(options_.etcd));
  }
  ASSIGN_OR_RETURN(advertised_, Advertise(ports_, options_.advertise, MachineName()));
  for (const std::string& address : options_.join) {
    RETURN_IF_ERROR(tcp::ParsePeerAddress(address).status());
  }
  ASSIGN_OR_RETURN(const auto stored, LockStore());

  const int workers =
      options_.worker_threads > 0 ? options_.worker_threads : std::max(CpusOfMachine(), 2);
  executor_ = std::make_unique<AsioExecutor>(workers, workers + kLentThreadsMax);
  transport_.ShareReads(executor_.get());
  threads_ = std::make_unique<ServerThreads>(workers, ShardsOf(options_));
  monitor_ = std::make_unique<MonitorService>(options_, &clock_, &metrics_, login_rules_.get(),
                                              [this] { return Survey(); });
  health_metrics_ = std::make_unique<HealthMetrics>(&metrics_);
  // Calls of peers need it as soon as they are taken.
  membership_ = std::make_unique<Membership>(
      options_.join, certificates(),
      Membership::Callbacks{
          .on_peer = [this](const rpc::NodeAddress& peer) { OnPeer(peer); },
          .on_forgotten = [this](kv::NodeId node) { OnForgotten(node); },
          .on_joined = [this](const rpc::Identity& identity) { OnJoined(identity); },
          .on_unfit = ExitWithoutJoining});
  ASSIGN_OR_RETURN(
      rpc_server_,
      rpc::RpcServer::Start(options_.listen, &link_executor_, certificates(), MakeAdminHandlers(),
                            std::bind_front(&link::LinkTransport::Take, &transport_)));
  ports_.rpc.port = static_cast<uint16_t>(rpc_server_->port());
  RETURN_IF_ERROR(ShareFiles());
  RETURN_IF_ERROR(StartHttp());
  RETURN_IF_ERROR(StartEtcd());
  RETURN_IF_ERROR(StartSql());
  ASSIGN_OR_RETURN(advertised_, Advertise(ports_, options_.advertise, MachineName()));
  if (IsOpenToAll()) {
    LOG_WARN(
        "server: runs with --insecure: whoever reaches these ports can read and change all data. "
        "Keep them on a network that you trust, or give --certs-dir rpc={} sql={} http={} etcd={}",
        rpc_address(), sql_address(), http_address(),
        etcd_port_.has_value() ? FormatAddress(*etcd_port_) : "off");
  }
  {
    absl::MutexLock lock(&mu_);
    RETURN_IF_ERROR(StartNode(stored));
    started_ = true;
  }
  membership_->Start();
  return absl::OkStatus();
}

// Returns the identity, unless the store is new.
absl::StatusOr<std::optional<storage::StoreIdentity>> Server::Impl::LockStore() {
  storage::FileSystem* fs = storage::PosixFileSystem();
  ASSIGN_OR_RETURN(store_lock_, storage::LockStore(fs, options_.store_dir));
  ASSIGN_OR_RETURN(const auto stored, storage::ReadStoreIdentity(fs, options_.store_dir));
  if (stored.has_value()) {
    if (stored->format_version < storage::kStoreFormatOfEighth) {
      std::set<std::string> peers = PeerFile(fs, options_.store_dir, advertised_.rpc).Read();
      peers.insert(options_.join.begin(), options_.join.end());
      RETURN_IF_ERROR(CheckNoEarlierRelease(stored->cluster_id, std::move(peers), certificates()));
    }
    RETURN_IF_ERROR(EndStore(options_.store_dir));
    const rpc::Identity self{stored->cluster_id,
                             kv::NodeId(static_cast<uint32_t>(stored->node_id))};
    RETURN_IF_ERROR(CheckNotRunning(self, options_.join, certificates()));
  } else {
    RETURN_IF_ERROR(ClearUnfinishedStore(options_.store_dir));
    RETURN_IF_ERROR(storage::CheckStoreIsNew(fs, options_.store_dir));
  }
  // Only now, so that a mistaken --store changes nobody's directory.
  CloseToOtherUsers(options_.store_dir);
  return stored;
}

absl::Status Server::Impl::StartNode(const std::optional<storage::StoreIdentity>& stored) {
  if (stored.has_value()) {
    const rpc::Identity identity{stored->cluster_id,
                                 kv::NodeId(static_cast<uint32_t>(stored->node_id))};
    ASSIGN_OR_RETURN(const auto replaced,
                     ReplacedStore(storage::PosixFileSystem(), options_.store_dir).Find());
    if (!replaced.has_value()) RETURN_IF_ERROR(CheckComplete(options_.store_dir, stored->node_id));
    if (stored->format_version < storage::kStoreFormatOfEighth) {
      RETURN_IF_ERROR(MarkUnmigrated(options_.store_dir));
    }
    // Before the first write, which may use any feature of format 8.
    RETURN_IF_ERROR(RaiseStoreFormat(storage::kStoreFormatOfEighth));
    if (replaced.has_value()) {
      ASSIGN_OR_RETURN(store_, EmptyNodeStore(StoreOptionsOf(identity), *replaced));
    }
    return RunNode(identity);
  }
  if (options_.init_if_empty) {
    return InitLocked({.root_verifier = {},
                       .postgres_defaults = options_.postgres_defaults,
                       .locale = options_.locale})
        .status();
  }
  sessions_.SetWaiting();
  LOG_INFO("server: waiting to be initialized or to join a cluster rpc={}", rpc_address());
  LOG_INFO("server: if there is no cluster yet, make one, once: steno init {} --host={}",
           options_.insecure ? "--insecure" : "--certs-dir=DIR", advertised_.rpc);
  return absl::OkStatus();
}

absl::Status Server::Impl::ShareFiles() {
  const int64_t files = options_.files_max != 0 ? options_.files_max : RaiseFileLimit();
  const int wanted = options_.max_connections != 0 ? options_.max_connections : kConnectionsMax;
  ASSIGN_OR_RETURN(const FileBudget budget, FileBudget::For(files, !options_.etcd.empty(), wanted));
  files_ = std::make_unique<const FileBudget>(budget);
  if (files_->connections < options_.max_connections) {
    return absl::InvalidArgumentError(absl::StrCat(
        "--max-connections=", wanted, " needs more open files: the limit of ", files, " allows ",
        files_->connections, " connections. Raise it (ulimit -n, LimitNOFILE)"));
  }
  if (files_->connections < wanted) {
    LOG_WARN("server: few files may be open, see ulimit -n files={} connections={}", files,
             files_->connections);
  }
  return absl::OkStatus();
}

absl::Status Server::Impl::StartSql() {
  ASSIGN_OR_RETURN(tcp::IsProxy is_proxy, login::ParseProxies(options_.sql_proxies));
  sql_server_ = std::make_unique<pgwire::Server>(
      pgwire::ServerOptions{.host = ports_.sql.host,
                            .port = ports_.sql.port,
                            .credentials = credentials_.get(),
                            .authenticator = authenticator_.get(),
                            .insecure = options_.insecure,
                            .connections_max = files_->connections,
                            .handshakes_max = files_->handshakes,
                            .queued_max = files_->queued_connections,
                            .login_executor = &threads_->logins,
                            .crowd_executor = &threads_->crowd_logins,
                            .is_proxy = std::move(is_proxy)},
      executor_.get(), &sessions_, &metrics_);
  RETURN_IF_ERROR(sql_server_->Start());
  ports_.sql.port = sql_server_->port();
  return absl::OkStatus();
}

MemoryBudget BudgetOf(const ServerOptions& options) {
  MemoryBudget budget =
      DivideMemory(options.memory_mb != 0 ? options.memory_mb << 20 : MemoryOfMachine());
  if (options.cache_mb != 0) budget.block_cache = options.cache_mb << 20;
  if (options.sql_memory_mb != 0) budget.statements = options.sql_memory_mb << 20;
  return budget;
}

NodeStoreOptions Server::Impl::StoreOptionsOf(const rpc::Identity& identity) const {
  return {.dir = options_.store_dir,
          .log_seed = Checksum(identity.cluster_id, identity.node.value()),
          .memory = memory_,
          .files_max = files_->tables,
          .clock = &clock_,
          .log_sync_ns = log_syncs_};
}

absl::Status Server::Impl::OpenStore(const rpc::Identity& identity) {
  auto opened = OpenNodeStore(StoreOptionsOf(identity));
  if (absl::IsDataLoss(opened.status())) opened = StandIn(opened.status());
  ASSIGN_OR_RETURN(store_, std::move(opened));
  return absl::OkStatus();
}

// Where others may have the data, a damaged store keeps the node neither from taking clients nor
// from getting it back.
absl::StatusOr<NodeStore> Server::Impl::StandIn(const absl::Status& damage) {
  const auto replica = ReplacedStore(storage::PosixFileSystem(), options_.store_dir).Noted();
  const bool alone = std::ranges::all_of(
      options_.join, [this](const std::string& peer) { return peer == advertised_.rpc; });
  // With several ranges, nothing tells which replicas it was and must never be again.
  const bool is_known = replica.has_value() && *replica != store::kSeveralReplicas;
  if (!is_known || alone) return ExplainDamage(damage, options_.store_dir);
  LOG_ERROR(
      "server: DAMAGED, the store cannot be opened. The node holds no data until it gets it from "
      "the others, by itself. If none has it, go back to a backup; and replace the disk if it "
      "happens again replica={} error={}",
      replica->value(), damage.ToString());
  return StandInForStore(*replica);
}

// Programs that do not know of it must not open the store any more.
absl::Status Server::Impl::RaiseStoreFormat(uint32_t version) {
  absl::MutexLock lock(&format_mu_);
  return storage::RaiseStoreFormat(storage::PosixFileSystem(), options_.store_dir, version);
}

NodeSeams Server::Impl::MakeSeams() {
  NodeSeams seams{.describe = [this] { return Describe(); }, .monitor = monitor_.get()};
  seams.clock = &clock_;
  seams.executor = executor_.get();
  seams.store_executor = &threads_->store;
  seams.control_executor = &threads_->control;
  seams.put_off = [this](Work work) { executor_->PutOff(std::move(work)); };
  seams.transport = &transport_;
  seams.engine = store_.engine.get();
  seams.log = store_.log.get();
  seams.log_writer = threads_->log_writer.get();
  seams.background = threads_->background.get();
  seams.applier = threads_->applier.get();
  for (const auto& reader : threads_->readers) seams.readers.push_back(reader.get());
  seams.collector = threads_->collector.get();
  seams.rng = Rng::FromEntropy();
  seams.on_fatal = DieOfDisk;
  seams.on_format = [this](int64_t format) -> absl::Status {
    if (!kv::HasFormat(format, kOldestServedFormat)) return absl::OkStatus();
    RETURN_IF_ERROR(RaiseStoreFormat(StoreFormatOf(format)));
    return MarkMigrated(options_.store_dir);
  };
  seams.on_replica = [this](raft::ReplicaId id) -> absl::Status {
    return ReplacedStore(storage::PosixFileSystem(), options_.store_dir).Note(id);
  };
  seams.on_replaced = [this](const store::ReplicaIds& ids) {
    absl::Status status = ReplacedStore(storage::PosixFileSystem(), options_.store_dir).Mark(ids);
    DieOfDisk(status.ok() ? BeginAnew() : status);
  };
  seams.free_bytes = [this] {
    // If the space is unknown, writes are not refused in advance.
    return DiskOf(options_.store_dir).value_or(DiskSize{.free_bytes = INT64_MAX}).free_bytes;
  };
  seams.disk_bytes = [this] { return DiskOf(options_.store_dir).value_or(DiskSize()).bytes; };
  seams.on_removed = [this](kv::NodeId node) { OnRemoved(node); };
  spill_ = std::make_unique<SpillDirectory>(
      SpillOptions{.dir = options_.store_dir + "/spill",
                   .free_bytes = seams.free_bytes,
                   .reserve_bytes = 2 * (options_.disk_reserve_mb << 20)});
  seams.spill = spill_.get();
  seams.sources = pgclient::LibpqConnector();
  return seams;
}

absl::Status Server::Impl::RunNode(const rpc::Identity& identity) {
  if (store_.engine == nullptr) RETURN_IF_ERROR(OpenStore(identity));
  RETURN_IF_ERROR(CheckRegionOfStore(*store_.engine, identity.node, options_.locality));
  identity_ = identity;
  transport_.SetSelf({.versions = {.oldest = store::Messenger::kVersion,
                                   .newest = store::Messenger::kVersionOfBundles},
                      .cluster_id = identity.cluster_id,
                      .from = identity.node});
  NodeOptions node{.id = identity.node,
                   .lost_replica = store_.lost_replica,
                   .max_offset_us = options_.max_offset_ms * 1000,
                   .tuning = TuningOf(options_, memory_),
                   .reserve_bytes = options_.disk_reserve_mb << 20,
                   .replace_after_ns = options_.replace_after_s * 1'000'000'000,
                   .locality = options_.locality,
                   .system_id = Checksum(identity.cluster_id) >> 1,
                   .connections_max = files_->connections,
                   .statement_memory_bytes = memory_.statements,
                   .has_old_store = IsMarkedUnmigrated(options_.store_dir)};
  if (options_.small_thresholds) UseSmallThresholds(&node);
  node_ = std::make_unique<Node>(std::move(node), MakeSeams());
  monitor_->Attach(node_.get());
  node_->Start({});
  ASSIGN_OR_RETURN(auto adoptions, ResumeAdoptions(node_.get(), {options_.store_dir}));
  for (Task<void>& adoption : adoptions) tasks_.Spawn(executor_.get(), std::move(adoption));
  tasks_.Spawn(executor_.get(), monitor_->Run());
  tasks_.Spawn(executor_.get(), monitor_->RecordStatements());
  tasks_.Spawn(executor_.get(), health_metrics_->Watch(node_.get()));
  tasks_.Spawn(executor_.get(), console_->WatchProblems(identity.node.value()));
  disk_watcher_ =
      std::make_unique<DiskWatcher>(DiskWatch(threads_->log_writer.get(), threads_->applier.get(),
                                              [store = &node_->store()] { return store->turns(); }),
                                    DieOfDisk);
  node_->backups().Watch();
  node_->backups().StartScheduler(
      {.env = {node_->db(), executor_.get(), &clock_, options_.backup_destination,
               std::bind_front(&Impl::HandleExport, this), &threads_->control},
       .settings = &node_->cluster_settings(),
       .node = identity.node.value(),
       .cluster = identity.cluster_id,
       .memory_bytes = memory_.total,
       .is_healthy = [this] { return CheckHealth().ok(); }});
  tasks_.Spawn(executor_.get(), ResumePendingRecovery(node_->db(), &node_->coordination()));
  sessions_.Set(node_->sessions());
  rpc::NodeAddress self{.node = identity.node,
                        .rpc = advertised_.rpc,
                        .sql = advertised_.sql,
                        .http = advertised_.http,
                        .started_at_us = clock_.WallUs()};
  membership_->SetSelf(identity.cluster_id, self,
                       PeerFile(storage::PosixFileSystem(), options_.store_dir, self.rpc));
  ready_ = true;
  LOG_INFO("server: node ready node={} cluster={} rpc={} sql={} http={}", identity.node.value(),
           identity.cluster_id, self.rpc, self.sql, self.http);
  LOG_INFO("server: clients connect by postgresql://root@{}/defaultdb{}", self.sql,
           options_.insecure ? ""
                             : "?sslmode=verify-full with sslrootcert, and a password or "
                               "sslcert and sslkey");
  return absl::OkStatus();
}

// The identity file comes last: a crash before leaves a store that has data and no identity, and a
// mark that it was being made. Without that it would be refused: its identity could have been lost.
absl::StatusOr<rpc::Identity> Server::Impl::InitLocked(const rpc::InitOptions& options) {
  if (identity_.node.valid()) {
    return absl::FailedPreconditionError(
        absl::StrCat("the node is initialized already: it is node ", identity_.node.value(),
                     " of cluster ", identity_.cluster_id));
  }
  sql::LocaleOptions names;
  if (!options.locale.empty()) names.locale = options.locale;
  const sql::SqlResult<sql::DatabaseLocale> locale = sql::ChooseLocale(names, {});
  if (!locale.has_value()) return absl::InvalidArgumentError("--locale: " + locale.error().message);
  std::vector<kv::Write> writes = sql::BootstrapWrites(options.root_verifier, *locale);
  if (const int64_t version = options.postgres_version; version != 0) {
    if (version < kv::kPostgresVersion.lowest || version > kv::kPostgresVersion.highest) {
      return absl::InvalidArgumentError(absl::StrCat("cannot report PostgreSQL version ", version));
    }
    writes.push_back({kv::keys::Setting(kv::kPostgresVersion.name), std::to_string(version)});
  }
  for (const kv::NamedDefault& one : kv::kNamedDefaults) {
    const kv::Key key = kv::keys::Setting(one.setting->name);
    if (!options.postgres_defaults || std::ranges::count(writes, key, &kv::Write::key) > 0)
      continue;
    writes.push_back({key, std::to_string(one.of_postgres)});
  }
  RETURN_IF_ERROR(storage::CheckStoreIsNew(storage::PosixFileSystem(), options_.store_dir));
  RETURN_IF_ERROR(BeginStore(options_.store_dir));
  rpc::Identity identity{NewClusterId(), kv::NodeId(1)};
  RETURN_IF_ERROR(OpenStore(identity));
  const kv::Timestamp now = kv::Timestamp::FromWall(clock_.WallUs());
  RETURN_IF_ERROR(
      store::BootstrapStore(store_.engine.get(), store_.log.get(), identity.node, writes, now));
  RETURN_IF_ERROR(storage::WriteStoreIdentity(storage::PosixFileSystem(), options_.store_dir,
                                              {.cluster_id = identity.cluster_id,
                                               .node_id = identity.node.value(),
                                               .format_version = storage::kStoreFormatNewest}));
  RETURN_IF_ERROR(EndStore(options_.store_dir));
  RETURN_IF_ERROR(RunNode(identity));
  return identity;
}

// As in InitLocked the identity comes last: where there is one, the rest is there too.
absl::Status Server::Impl::Join(const rpc::Identity& identity) {
  RETURN_IF_ERROR(storage::CheckStoreIsNew(storage::PosixFileSystem(), options_.store_dir));
  RETURN_IF_ERROR(BeginStore(options_.store_dir));
  RETURN_IF_ERROR(OpenStore(identity));
  RETURN_IF_ERROR(storage::WriteStoreIdentity(
      storage::PosixFileSystem(), options_.store_dir,
      {.cluster_id = identity.cluster_id, .node_id = identity.node.value()}));
  RETURN_IF_ERROR(EndStore(options_.store_dir));
  return RunNode(identity);
}

void Server::Impl::OnJoined(const rpc::Identity& identity) {
  absl::MutexLock lock(&mu_);
  if (identity_.node.valid() || stopped_) return;
  if (const absl::Status status = Join(identity); !status.ok()) {
    LOG_ERROR("server: joined, but cannot run error={}", status.ToString());
    _exit(1);
  }
}

void Server::Impl::OnPeer(const rpc::NodeAddress& peer) {
  transport_.SetAddress(peer.node, peer.rpc);
  absl::MutexLock lock(&mu_);
  if (node_ != nullptr) node_->AddPeer(peer.node);
}

void Server::Impl::OnRemoved(kv::NodeId node) {
  bool is_self;
  {
    absl::MutexLock lock(&mu_);
    is_self = node == identity_.node;
    if (is_self && std::exchange(removed_, true)) return;
  }
  if (!is_self) return membership_->Decommission(node);
  const std::string advice =
      absl::StrCat("node ", node.value(), " was decommissioned. To use this machine again, delete ",
                   options_.store_dir, "; it then joins as a new node");
  LOG_WARN("server: {}", advice);
  const absl::Status marked =
      storage::ReplaceFile(storage::PosixFileSystem(), options_.store_dir + "/DECOMMISSIONED", "");
  if (!marked.ok()) LOG_WARN("server: cannot mark the store error={}", marked.ToString());
  if (options_.on_removed) options_.on_removed(advice);
}

void Server::Impl::OnForgotten(kv::NodeId node) {
  absl::MutexLock lock(&mu_);
  if (node_ != nullptr) node_->RemovePeer(node);
}

bool Server::Impl::WaitUntilReady(int64_t timeout_ms) {
  absl::MutexLock lock(&mu_);
  return mu_.AwaitWithTimeout(absl::Condition(&ready_), absl::Milliseconds(timeout_ms));
}

void Server::Impl::Drain() {
  LOG_INFO("server: draining");
  Node* node;
  storage::Engine* engine;
  {
    absl::MutexLock lock(&mu_);
    draining_ = true;
    node = node_.get();
    engine = store_.engine.get();
    if (node != nullptr) node->AnnounceDrain();
  }
  // First, so that clients of other nodes notice nothing, and this node's are served meanwhile.
  auto handed_over = std::make_shared<Event>();
  if (node != nullptr) {
    node->Drain([handed_over] { handed_over->Set(); });
    handed_over->WaitMs(std::min(kHandOverMsMax, options_.drain_timeout_ms));
  }
  // Clients are taken until those who send them here have seen it.
  if (node != nullptr) Event().WaitMs(options_.drain_wait_s * 1'000);
  if (sql_server_ != nullptr) {
    auto drained = std::make_shared<Event>();
    auto drain = [](pgwire::Server* server, int64_t timeout_ms,
                    std::shared_ptr<Event> done) -> Task<void> {
      co_await server->Drain(timeout_ms);
      done->Set();
    };
    tasks_.Spawn(executor_.get(), drain(sql_server_.get(), options_.drain_timeout_ms, drained));
    drained->WaitMs(options_.drain_timeout_ms + 1'000);
  }
  if (node != nullptr) {
    handed_over->WaitMs(options_.drain_timeout_ms);
    const absl::Status flushed = PersistRegionsOfStore(engine);
    if (!flushed.ok()) LOG_WARN("server: cannot flush the store error={}", flushed.ToString());
  }
  Stop();
}

void Server::Impl::Stop() {
  std::unique_ptr<DiskWatcher> disk_watcher;
  {
    // An init or a join that is under way comes to its end first; none begins any more.
    absl::MutexLock lock(&mu_);
    if (std::exchange(stopped_, true)) return;
    disk_watcher = std::move(disk_watcher_);
  }
  disk_watcher.reset();
  if (membership_ != nullptr) membership_->Stop();
  if (sql_server_ != nullptr) sql_server_->Stop();
  if (console_ != nullptr) console_->Stop();
  if (http_server_ != nullptr) http_server_->Stop();
  if (etcd_server_ != nullptr) etcd_server_->Stop();
  if (monitor_ != nullptr) monitor_->Stop();
  // What ends above may still wait for an answer of another node.
  transport_.Stop();
  if (rpc_server_ != nullptr) rpc_server_->Stop();
  // From here on nothing begins any more, so what the threads used may go.
  if (executor_ != nullptr) executor_->Stop();
  if (threads_ != nullptr) threads_->StopExecutors();
  {
    absl::MutexLock lock(&mu_);
    if (store_.engine != nullptr) store_.engine->StopReclaiming();
  }
  if (threads_ != nullptr) threads_->JoinBlockingThreads();
  if (rpc_server_ != nullptr) LOG_INFO("server: stopped");
}

Server::Server(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Server::~Server() = default;

absl::StatusOr<std::unique_ptr<Server>> Server::Start(ServerOptions options) {
  auto impl = std::make_unique<Impl>(std::move(options));
  RETURN_IF_ERROR(impl->Start());
  return std::unique_ptr<Server>(new Server(std::move(impl)));
}

std::string Server::rpc_address() const {
  return impl_->rpc_address();
}
std::string Server::sql_address() const {
  return impl_->sql_address();
}
std::string Server::http_address() const {
  return impl_->http_address();
}
bool Server::WaitUntilReady(int64_t timeout_ms) {
  return impl_->WaitUntilReady(timeout_ms);
}
absl::Status Server::Init() {
  return impl_->Init({}).status();
}
void Server::Drain() {
  impl_->Drain();
}
void Server::Stop() {
  impl_->Stop();
}

}  // namespace steno::server
