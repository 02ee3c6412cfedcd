// The half of Server that makes a new cluster, or lets another node make one.
#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "server/server_impl.h"

namespace steno::server {

absl::StatusOr<std::optional<rpc::Identity>> Server::Impl::OwnCluster() {
  absl::MutexLock lock(&mu_);
  // Calls are taken before this node knows what its store holds.
  if (!started_) return absl::UnavailableError("the node is starting");
  if (stopped_) return absl::UnavailableError("the node is stopping");
  if (!identity_.node.valid()) return std::nullopt;
  return identity_;
}

absl::StatusOr<rpc::InitAnswer> Server::Impl::AllowInit(uint64_t asker, bool release) {
  if (release) init_promise_.TakeBack(asker);
  ASSIGN_OR_RETURN(const std::optional<rpc::Identity> own, OwnCluster());
  rpc::InitAnswer answer{.instance = life_};
  if (own.has_value()) {
    answer.cluster_id = own->cluster_id;
  } else if (!release) {
    answer.allowed = init_promise_.Give(asker, clock_.MonotonicNs());
  }
  return answer;
}

absl::StatusOr<rpc::InitResult> Server::Impl::Init(const rpc::InitOptions& options) {
  ASSIGN_OR_RETURN(const std::optional<rpc::Identity> own, OwnCluster());
  if (own.has_value() && options.if_needed) return rpc::InitResult{*own, /*existed=*/true};
  if (!own.has_value()) {
    std::vector<JoinAnswers> answers = AskForInit(options_.join, certificates(), life_);
    // This node counts, whether or not it is on its own list, and can call itself.
    ASSIGN_OR_RETURN(const rpc::InitAnswer vote, AllowInit(life_, /*release=*/false));
    answers.push_back({.address = options_.listen, .answers = {vote}});
    const absl::StatusOr<std::string> cluster = FindCluster(answers, options.nodes);
    if (!cluster.ok() || !cluster->empty()) {
      init_promise_.TakeBack(life_);
      ReleaseInit(options_.join, certificates(), life_);
    }
    RETURN_IF_ERROR(cluster.status());
    if (!cluster->empty() && options.if_needed) {
      return rpc::InitResult{.identity = {.cluster_id = *cluster}, .existed = true};
    }
    if (!cluster->empty()) {
      return absl::FailedPreconditionError(
          absl::StrCat("a node to join is initialized already: it belongs to cluster ", *cluster,
                       ", which this node joins by itself"));
    }
  }
  absl::MutexLock lock(&mu_);
  if (stopped_) return absl::UnavailableError("the node is stopping");
  // It may have joined one in the meantime.
  if (identity_.node.valid() && options.if_needed) return rpc::InitResult{identity_, true};
  ASSIGN_OR_RETURN(const rpc::Identity made, InitLocked(options));
  return rpc::InitResult{.identity = made};
}

}  // namespace steno::server
