// The insides of Server, over several source files. Internal to this directory.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/metrics.h"
#include "net/http/server.h"
#include "net/link/transport.h"
#include "net/pgwire/server.h"
#include "net/rpc/rpc.h"
#include "runtime/asio_executor.h"
#include "runtime/clock.h"
#include "runtime/task.h"
#include "server/cluster/advertise.h"
#include "server/cluster/init_vote.h"
#include "server/disk/node_store.h"
#include "server/node.h"
#include "server/server.h"
#include "server/session_gate.h"

namespace steno::console {
class Console;
struct ClusterReport;
}  // namespace steno::console
namespace steno::etcd {
class Server;
}
namespace steno::login {
class Authenticator;
class RuleFiles;
}  // namespace steno::login
namespace steno::tls {
class Credentials;
}
namespace steno::storage {
class FileLock;
struct StoreIdentity;
}  // namespace steno::storage

namespace steno::server {

MemoryBudget BudgetOf(const ServerOptions& options);

class DiskWatcher;
class Membership;
class HealthMetrics;
class MonitorService;
class SpillDirectory;
struct FileBudget;
struct ServerThreads;

inline constexpr char kVersion[] = STENO_VERSION;
// Threads that the pool may have besides its workers, while statements compute for long.
inline constexpr int kLentThreadsMax = 64;

class Server::Impl {
 public:
  explicit Impl(ServerOptions options);
  ~Impl();

  absl::Status Start();
  absl::StatusOr<rpc::InitResult> Init(const rpc::InitOptions& options) ABSL_LOCKS_EXCLUDED(mu_);
  bool WaitUntilReady(int64_t timeout_ms) ABSL_LOCKS_EXCLUDED(mu_);
  void Drain() ABSL_LOCKS_EXCLUDED(mu_);
  void Stop() ABSL_LOCKS_EXCLUDED(mu_);

  std::string rpc_address() const { return FormatAddress(ports_.rpc); }
  std::string sql_address() const { return FormatAddress(ports_.sql); }
  std::string http_address() const { return FormatAddress(ports_.http); }

 private:
  static std::string FormatAddress(const tcp::HostPort& port) {
    return tcp::FormatHostPort(port.host, port.port);
  }

  // server.cc
  absl::StatusOr<std::optional<storage::StoreIdentity>> LockStore();
  absl::Status ShareFiles();
  absl::Status StartSql();
  absl::Status StartNode(const std::optional<storage::StoreIdentity>& stored)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::Status OpenStore(const rpc::Identity& identity) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  NodeStoreOptions StoreOptionsOf(const rpc::Identity& identity) const;
  absl::StatusOr<NodeStore> StandIn(const absl::Status& damage);
  absl::Status Join(const rpc::Identity& identity) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::Status RaiseStoreFormat(uint32_t version);
  NodeSeams MakeSeams() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::Status RunNode(const rpc::Identity& identity) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  absl::StatusOr<rpc::Identity> InitLocked(const rpc::InitOptions& options)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void OnJoined(const rpc::Identity& identity) ABSL_LOCKS_EXCLUDED(mu_);
  void OnPeer(const rpc::NodeAddress& peer) ABSL_LOCKS_EXCLUDED(mu_);
  void OnRemoved(kv::NodeId node) ABSL_LOCKS_EXCLUDED(mu_);
  void OnForgotten(kv::NodeId node) ABSL_LOCKS_EXCLUDED(mu_);

  // server_init.cc
  // The cluster that this node belongs to; none where it may make one.
  absl::StatusOr<std::optional<rpc::Identity>> OwnCluster() ABSL_LOCKS_EXCLUDED(mu_);
  absl::StatusOr<rpc::InitAnswer> AllowInit(uint64_t asker, bool release);

  // server_admin.cc
  rpc::AdminHandlers MakeAdminHandlers();
  absl::Status StartHttp();
  absl::Status StartEtcd() ABSL_LOCKS_EXCLUDED(mu_);
  void HandleJoin(rpc::AdminHandlers::Done<rpc::Identity> done);
  void HandleDecommission(kv::NodeId node, bool cancel, std::function<void(absl::Status)> done);
  void HandleNameKeys(std::vector<kv::Key> keys,
                      rpc::AdminHandlers::Done<std::vector<std::string>> done);
  void HandleRecover(rpc::RecoverStep step, std::function<void(absl::Status)> done);
  void HandleExport(rpc::ExportQuery query, rpc::AdminHandlers::Done<rpc::ExportAnswer> done)
      ABSL_LOCKS_EXCLUDED(mu_);
  void HandleRestore(std::string versions, bool last, uint64_t client,
                     rpc::AdminHandlers::Done<std::vector<std::string>> done)
      ABSL_LOCKS_EXCLUDED(mu_);
  void HandleStatus(rpc::AdminHandlers::Done<rpc::StatusReport> done);
  absl::Status CheckHealth() ABSL_LOCKS_EXCLUDED(mu_);
  absl::Status CheckReady() ABSL_LOCKS_EXCLUDED(mu_);
  // What is wrong with the store although the node runs; empty if nothing is.
  std::string StoreFault() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // For consoles: what this node tells, and all of them together.
  std::string Describe() ABSL_LOCKS_EXCLUDED(mu_);
  Task<console::ClusterReport> Survey() ABSL_LOCKS_EXCLUDED(mu_);
  bool IsOwnHost(const std::string& host) const;

  // server_metrics.cc
  void AddMetrics();
  void AddClusterMetrics();
  void AddProcessMetrics();
  void AddGcMetrics();
  void AddJobMetrics();
  void AddStallMetrics();
  void AddSessionMetrics();
  void AddReplicationMetrics();
  double ClockOffsetSeconds() ABSL_LOCKS_EXCLUDED(mu_);

  // The files of certs_dir; empty with --insecure.
  rpc::Certificates certificates() const;
  // Others reach the node, and nobody is asked who he is.
  bool IsOpenToAll() const;

  const ServerOptions options_;
  const MemoryBudget memory_ = BudgetOf(options_);
  const uint64_t life_ = Rng::FromEntropy().Next() | 1;  // differs in each process
  InitPromise init_promise_;
  std::unique_ptr<const FileBudget> files_;
  SystemClock clock_;
  // Constant once the ports are open.
  Ports ports_;
  std::optional<tcp::HostPort> etcd_port_;  // none: clients of etcd are not served
  AdvertisedAddresses advertised_;
  const int64_t started_ns_ = clock_.MonotonicNs();
  metrics::Registry metrics_;
  metrics::Histogram* const log_syncs_ = metrics_.AddHistogram(
      "steno_disk_sync_seconds", "fdatasyncs of the Raft log.", metrics::LatencyBuckets());
  std::unique_ptr<storage::FileLock> store_lock_;
  std::unique_ptr<AsioExecutor> executor_;
  std::unique_ptr<ServerThreads> threads_;
  TaskScope tasks_;
  std::unique_ptr<tls::Credentials> credentials_;  // null with --insecure
  std::unique_ptr<login::RuleFiles> login_rules_;
  // Reads from peers if no worker does: they must reach this node whatever statements do.
  AsioExecutor link_executor_{1};
  link::LinkTransport transport_{&link_executor_};
  std::unique_ptr<rpc::RpcServer> rpc_server_;
  SessionGate sessions_{&clock_};
  std::unique_ptr<login::Authenticator> authenticator_;
  std::unique_ptr<MonitorService> monitor_;
  std::unique_ptr<HealthMetrics> health_metrics_;
  std::unique_ptr<console::Console> console_;
  std::unique_ptr<http::Server> http_server_;
  std::unique_ptr<etcd::Server> etcd_server_;  // null without options_.etcd
  std::unique_ptr<pgwire::Server> sql_server_;
  std::unique_ptr<Membership> membership_;

  absl::Mutex format_mu_;  // of the file IDENTITY
  mutable absl::Mutex mu_;
  rpc::Identity identity_ ABSL_GUARDED_BY(mu_);
  NodeStore store_ ABSL_GUARDED_BY(mu_);
  std::unique_ptr<SpillDirectory> spill_;
  std::unique_ptr<Node> node_ ABSL_GUARDED_BY(mu_);
  bool started_ ABSL_GUARDED_BY(mu_) = false;  // all that the node runs on is there
  bool ready_ ABSL_GUARDED_BY(mu_) = false;
  bool draining_ ABSL_GUARDED_BY(mu_) = false;  // clients finish
  bool removed_ ABSL_GUARDED_BY(mu_) = false;
  bool stopped_ ABSL_GUARDED_BY(mu_) = false;
  // The first time after the start that this node's data had caught up, and nobody's was missing.
  bool recovered_ ABSL_GUARDED_BY(mu_) = false;
  std::unique_ptr<DiskWatcher> disk_watcher_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::server
