// ServerThreads: the threads of a server that run no SQL, so that their work never waits behind a
// statement. Each port has its own, so a storm on one delays neither the other nor heartbeats.
#pragma once

#include <memory>
#include <vector>

#include "runtime/asio_executor.h"

namespace steno::server {

struct ServerThreads {
  // `workers` is the number of threads for statements.
  ServerThreads(int workers, int store_shards);

  AsioExecutor* StartEtcd(int workers);
  // Both are idempotent. Call them in this order.
  void StopExecutors();
  void JoinBlockingThreads();

  AsioExecutor store;         // Raft ticks and the work of replicas
  AsioExecutor control;       // transaction heartbeats, lease renewals and the settings watcher
  AsioExecutor probes;        // the HTTP port, except for the console's pages
  AsioExecutor logins;        // the SQL port, until a client has logged in
  AsioExecutor crowd_logins;  // the same for an address with several logins at once
  // The etcd port, whose clients lose their leases if they must wait. Null if it is not served.
  std::unique_ptr<AsioExecutor> etcd;

  std::unique_ptr<BlockingThread> log_writer = std::make_unique<BlockingThread>();
  std::unique_ptr<BlockingThread> background = std::make_unique<BlockingThread>();
  std::unique_ptr<BlockingThread> applier = std::make_unique<BlockingThread>();
  std::vector<std::unique_ptr<BlockingThread>> readers;
  std::unique_ptr<BlockingThread> collector = std::make_unique<BlockingThread>();
};

}  // namespace steno::server
