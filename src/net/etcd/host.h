// What the services share. Internal to this directory.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "net/etcd/convert.h"
#include "net/etcd/server.h"

namespace steno::etcd {

struct Host {
  Host(ServerOptions given, Executor* on) : options(std::move(given)), executor(on) {}

  const ServerOptions options;
  Executor* const executor;  // runs all that waits
  std::atomic<bool> stopped = false;
  TaskScope scope;
  // Who the node is; 0: nobody has asked yet.
  mutable std::atomic<uint64_t> cluster = 0;
  mutable std::atomic<uint64_t> member = 0;

  coord::Coordination* coordination() const {
    return stopped.load() ? nullptr : options.coordination();
  }

  std::string url() const {
    return (options.credentials == nullptr ? "http://" : "https://") + options.advertised;
  }

  void Fill(int64_t revision, pb::Header* header) const {
    if (member.load() == 0) {
      const Identity self = options.identity();
      // Clients compare these numbers, and do nothing else with them.
      cluster.store(std::hash<std::string>()(self.cluster_id));
      member.store(self.node.value());
    }
    header->set_cluster(cluster.load());
    header->set_member(member.load());
    header->set_revision(revision);
    header->set_term(1);
  }

  void Spawn(Task<void> task) { scope.Spawn(executor, std::move(task)); }
};

using CallPtr = std::shared_ptr<h2::Call>;

inline absl::Status NoSuchMessage() {
  return absl::InternalError("grpc: error while reading the message");
}

// Fills the header alone, as of now.
inline Task<absl::Status> FillNow(const Host* host, coord::Coordination* all, pb::Header* header) {
  const auto last = co_await all->keys.Last();
  if (!last.has_value()) co_return ToStatus(last.error());
  host->Fill(last->last, header);
  co_return absl::OkStatus();
}

// What a call is answered from.
template <typename Request>
struct Asked {
  coord::Coordination* all = nullptr;
  const Request& request;
  h2::Call& call;
};

// Answers a call by `answer`, a coroutine that fills the second and gives its status.
template <typename Request, typename Out, typename Answer>
Task<void> RunCall(Host* host, Answer answer, CallPtr call, std::string message) {
  Request request;
  if (!request.ParseFromString(message)) co_return call->Finish(NoSuchMessage());
  coord::Coordination* const all = host->coordination();
  if (all == nullptr) co_return call->Finish(NoLeader());
  Out out;
  const Asked<Request> asked{all, request, *call};
  const absl::Status status = co_await answer(asked, &out);
  if (!status.ok()) co_return call->Finish(status);
  call->Finish(status, out.SerializeAsString());
}
template <typename Request, typename Out, typename Answer>
void AddCall(Host* host, h2::Server* server, std::string path, Answer answer) {
  server->Handle(std::move(path), [host, answer](CallPtr call, std::string message) {
    host->Spawn(RunCall<Request, Out>(host, answer, std::move(call), std::move(message)));
  });
}

}  // namespace steno::etcd
