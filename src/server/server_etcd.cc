// The port for clients of etcd.
#include "base/log.h"
#include "base/status_macros.h"
#include "net/etcd/server.h"
#include "net/tcp/address.h"
#include "server/cluster/advertise.h"
#include "server/file_budget.h"
#include "server/server_impl.h"
#include "server/threads.h"

namespace steno::server {

absl::Status Server::Impl::StartEtcd() {
  if (!etcd_port_.has_value()) return absl::OkStatus();
  // It is called by others as the port for browsers is.
  Ports ports = ports_;
  ports.http = *etcd_port_;
  ASSIGN_OR_RETURN(const AdvertisedAddresses advertised,
                   Advertise(ports, options_.advertise, MachineName()));
  etcd::ServerOptions options;
  options.host = etcd_port_->host;
  options.port = etcd_port_->port;
  options.connections_max = files_->etcd_connections;
  options.advertised = advertised.http;
  options.credentials = credentials_.get();
  options.executor = threads_->StartEtcd(executor_->threads());
  options.coordination = [this]() -> coord::Coordination* {
    absl::MutexLock lock(&mu_);
    return started_ && node_ != nullptr ? &node_->coordination() : nullptr;
  };
  options.identity = [this]() -> etcd::Identity {
    absl::MutexLock lock(&mu_);
    return {identity_.cluster_id, identity_.node};
  };
  ASSIGN_OR_RETURN(etcd_server_, etcd::Server::Start(std::move(options)));
  etcd_port_->port = static_cast<uint16_t>(etcd_server_->port());
  LOG_INFO("server: clients of etcd are served port={}", etcd_server_->port());
  return absl::OkStatus();
}

}  // namespace steno::server
