// The services, each as the calls of one of etcd's. Internal to this directory.
#pragma once

#include <string>

#include "net/etcd/host.h"

namespace steno::etcd {

// The release of etcd whose behaviour Steno has. Kubernetes uses watch progress from 3.5.13 on.
inline constexpr char kServerVersion[] = "3.5.21";
inline constexpr char kClusterVersion[] = "3.5.0";

// `host` outlives the server.
void AddKeyServices(Host* host, h2::Server* server);    // key_services.cc: KV, Cluster, Maintenance
void AddLeaseServices(Host* host, h2::Server* server);  // lease_services.cc: Lease
void AddLockServices(Host* host, h2::Server* server);   // lock_services.cc: Lock, Election
void AddWatchService(Host* host, h2::Server* server);   // watch_service.cc
void AddGateway(Host* host, h2::Server* server);        // gateway.cc
// Serves a stream of watches; `first` is the first thing that its client says.
void BeginWatching(Host* host, CallPtr call, std::string first);

}  // namespace steno::etcd
