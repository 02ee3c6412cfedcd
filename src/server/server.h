// Server: a node as a process: threads, files, ports, and its life from start to drain.
//
//   Start ─► lock and check the store ─► listen (RPC, HTTP)
//              │ identity there                    │ none
//              ▼                                   ▼
//            Run ◄────────── joined ─────── waits: `steno init` here, or a --join node's cluster
//              │ SQL port opens
//   SIGTERM ─► Drain: clients finish, leadership goes to others ─► Stop
//
// Thread-safe where marked; the rest is called by the one thread that owns it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace steno::server {

class BackupDestination;  // services/backup_destination.h

struct ServerOptions {
  std::string store_dir;
  std::string listen = "127.0.0.1:26257";
  std::string sql = "127.0.0.1:5433";
  std::string http = "127.0.0.1:8080";
  // For clients of etcd; empty: none are served.
  std::string etcd;
  // What other nodes should call instead of `listen`, if that is no address for them.
  std::string advertise;
  std::vector<std::string> join;
  // What nodes and clients show each other (net/tls/credentials.h). Empty with `insecure`.
  std::string certs_dir;
  bool insecure = false;
  // Login rules (login/rule_files.h). Empty: any role logs in by certificate or password.
  std::string hba_file;
  std::string ident_file;
  // The networks of load balancers that use the PROXY protocol, separated by commas.
  std::string sql_proxies;
  std::string http_proxies;
  // Makes a new cluster of this node alone where the store is empty.
  bool init_if_empty = false;
  bool postgres_defaults = false;  // of such a cluster; see rpc::InitOptions
  std::string locale;              // likewise
  int64_t max_offset_ms = 500;
  int64_t memory_mb = 0;  // 0: the machine's, or the control group's
  int64_t cache_mb = 0;   // 0: see DivideMemory
  // Memory of all statements and transactions together; 0: a quarter of the node's.
  int64_t sql_memory_mb = 0;
  int64_t disk_reserve_mb = 256;
  int64_t drain_timeout_ms = 10'000;
  // Between the moment when /health says 503 and the end of the SQL port: for who sends clients
  // here to hear of it.
  int64_t drain_wait_s = 0;
  // Silence after which a node's replica is given to another node; 0: never.
  int64_t replace_after_s = 300;
  // Such as "region=a,zone=b", the widest tier first.
  std::string locality;
  // The age from which the newest backup is a problem; 0: never.
  int64_t backup_max_age_s = 172'800;
  // Null: this node takes no scheduled backups.
  std::shared_ptr<const BackupDestination> backup_destination;
  // Called once, on any thread, when the node was decommissioned and must stop. The argument says
  // what to do. May be empty.
  std::function<void(std::string)> on_removed;
  int max_connections = 0;  // 0: kConnectionsMax, or as many as the open file limit allows
  int worker_threads = 0;   // 0: one for each processor that it may use
  int store_shards = 0;     // 0: see StoreShardsOf
  // Files that may be open; 0: as many as the process may have, whose limit is raised.
  int64_t files_max = 0;
  // For tests: a few rows take the paths of large transactions and scans.
  bool small_thresholds = false;
};

// How a process ends when its disk fails, or hangs, so that a supervisor can tell.
inline constexpr int kExitDiskFailed = 4;
// Likewise after on_removed. Starting it again does not help.
inline constexpr int kExitRemoved = 5;

class Server {
 public:
  // Fails with what is wrong and what to do: a port in use, the store of another node, damage.
  static absl::StatusOr<std::unique_ptr<Server>> Start(ServerOptions options);
  ~Server();

  // Addresses with the ports that were really taken. The SQL port is open once the node is ready.
  std::string rpc_address() const;
  std::string sql_address() const;
  std::string http_address() const;
  // True once SQL is served. Waits at most `timeout_ms`. Thread-safe.
  bool WaitUntilReady(int64_t timeout_ms);
  // Makes a new cluster, as `steno init` does, if no node to join has one. Thread-safe.
  absl::Status Init();

  // Lets clients finish and hands leadership over, within drain_timeout_ms, then stops.
  void Drain();
  // Stops at once.
  void Stop();

  class Impl;

 private:
  explicit Server(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace steno::server
