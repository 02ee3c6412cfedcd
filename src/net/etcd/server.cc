#include "net/etcd/server.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "net/etcd/services.h"
#include "net/tcp/address.h"
#include "runtime/event.h"

namespace steno::etcd {
namespace {

// What is under way may end in peace for so long.
constexpr int kPeaceMs = 200;

// Lets other nodes list this one as a member, once it serves.
Task<void> PublishUrl(const Host* host) {
  constexpr int64_t kAgainNs = 50'000'000;
  while (!host->stopped.load()) {
    if (coord::Coordination* const all = host->coordination()) {
      co_return all->directory.set_own_url(host->url());
    }
    co_await Sleep(kAgainNs);
  }
}

}  // namespace

struct Server::Rep {
  explicit Rep(ServerOptions options)
      : host(std::move(options), options.executor),
        server({.host = host.options.host,
                .port = host.options.port,
                .credentials = host.options.credentials,
                .connections_max = host.options.connections_max},
               host.options.executor) {}

  Host host;
  h2::Server server;
};

Server::Server(std::unique_ptr<Rep> rep) : rep_(std::move(rep)) {}

absl::StatusOr<std::unique_ptr<Server>> Server::Start(ServerOptions options) {
  auto rep = std::make_unique<Rep>(std::move(options));
  AddKeyServices(&rep->host, &rep->server);
  AddLeaseServices(&rep->host, &rep->server);
  AddLockServices(&rep->host, &rep->server);
  AddWatchService(&rep->host, &rep->server);
  AddGateway(&rep->host, &rep->server);
  if (const absl::Status started = rep->server.Start(); !started.ok()) {
    const ServerOptions& wanted = rep->host.options;
    return absl::Status(started.code(), absl::StrCat("cannot listen for etcd's clients on ",
                                                     tcp::FormatHostPort(wanted.host, wanted.port),
                                                     ": ", std::string(started.message())));
  }
  rep->host.Spawn(PublishUrl(&rep->host));
  return std::unique_ptr<Server>(new Server(std::move(rep)));
}

Server::~Server() {
  Stop();
}

int Server::port() const {
  return rep_->server.port();
}

void Server::Stop() {
  if (rep_->host.stopped.exchange(true)) return;
  rep_->server.Close();
  for (int i = 0; i < kPeaceMs && rep_->host.scope.size() > 0; ++i) Event().WaitMs(1);
  rep_->server.Stop();
  while (rep_->host.scope.size() > 0) Event().WaitMs(1);
}

}  // namespace steno::etcd
