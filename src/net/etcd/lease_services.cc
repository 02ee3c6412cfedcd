// Lease.
#include <algorithm>

#include "absl/synchronization/mutex.h"
#include "net/etcd/services.h"

namespace steno::etcd {
namespace {

constexpr int64_t kTtlMin = 2;  // seconds, as etcd has it
// Unanswered renewals of one stream. Those of other clients queue behind them.
constexpr int64_t kOpenRenewalsMax = 1 << 15;

// Renews what its client names, which may be thousands at once. Answers come as they are ready.
class RenewalStream : public std::enable_shared_from_this<RenewalStream> {
 public:
  RenewalStream(Host* host, CallPtr call) : host_(host), call_(std::move(call)) {}

  static Task<void> Run(std::shared_ptr<RenewalStream> self, std::string first) {
    std::optional<std::string> message = std::move(first);
    while (message.has_value() && self->Renew(*message)) {
      if (const std::optional<Promise<bool>> room = self->RoomIfFull()) {
        self->call_->WakeWhenGone(*room);
        co_await room->GetFuture();
      }
      if (!co_await self->call_->Drained()) co_return;
      message = co_await self->call_->Read();
    }
    // What was asked before the client had said all is answered still.
    self->Settle(0);
  }

 private:
  // Returns what to wait for before the next request, if anything.
  std::optional<Promise<bool>> RoomIfFull() {
    absl::MutexLock lock(&mu_);
    if (open_ >= kOpenRenewalsMax) room_.emplace();
    return room_;
  }

  bool Renew(const std::string& message) {
    pb::RenewRequest request;
    coord::Coordination* const all = host_->coordination();
    if (!request.ParseFromString(message) || all == nullptr) {
      call_->Finish(all == nullptr ? NoLeader() : NoSuchMessage());
      return false;
    }
    {
      absl::MutexLock lock(&mu_);
      ++open_;
    }
    const int64_t id = request.id();
    all->leases.Submit(id, [self = shared_from_this(), all, id](coord::Leases::Renewed renewed) {
      if (!renewed.has_value()) {
        self->call_->Finish(ToStatus(renewed.error()));
        return self->Settle(1);
      }
      // One that has ended has 0, and is no error.
      const int64_t ttl = renewed->has_value() ? (*renewed)->ttl_ms / 1000 : 0;
      // After the renewal, which must not wait for a long commit of keys.
      all->keys.SubmitLast([self, id, ttl](const auto& last) { self->Answer(id, ttl, last); });
    });
    return true;
  }

  void Answer(int64_t id, int64_t ttl, const coord::KeysResult<coord::Revisions>& last) {
    if (last.has_value()) {
      pb::RenewAnswer answer;
      host_->Fill(last->last, answer.mutable_header());
      answer.set_id(id);
      answer.set_ttl(ttl);
      call_->Send(answer.SerializeAsString());
    } else {
      call_->Finish(ToStatus(last.error()));
    }
    Settle(1);
  }

  // So many were answered; 0: the client has said all.
  void Settle(int64_t answered) {
    std::optional<Promise<bool>> room;
    bool is_done = false;
    {
      absl::MutexLock lock(&mu_);
      open_ -= answered;
      said_all_ = said_all_ || answered == 0;
      is_done = open_ == 0 && said_all_;
      room.swap(room_);
    }
    if (room.has_value()) room->Set(true);
    if (is_done) call_->Finish(absl::OkStatus());
  }

  Host* const host_;
  const CallPtr call_;
  absl::Mutex mu_;
  int64_t open_ ABSL_GUARDED_BY(mu_) = 0;
  std::optional<Promise<bool>> room_ ABSL_GUARDED_BY(mu_);
  bool said_all_ ABSL_GUARDED_BY(mu_) = false;
};

Task<absl::Status> Grant(const Host* host, Asked<pb::GrantRequest> asked, pb::GrantAnswer* out) {
  constexpr int64_t kTooMany = coord::kTtlMsMax / 1000 + 1;
  const int64_t ttl = std::clamp(asked.request.ttl(), kTtlMin, kTooMany);
  // First, so that its failure leaves no lease behind.
  const absl::Status filled = co_await FillNow(host, asked.all, out->mutable_header());
  if (!filled.ok()) co_return filled;
  const auto lease = co_await asked.all->leases.Grant(asked.request.id(), ttl * 1000);
  if (!lease.has_value()) co_return ToStatus(lease.error());
  out->set_id(lease->id);
  out->set_ttl(lease->ttl_ms / 1000);
  co_return absl::OkStatus();
}

Task<absl::Status> Revoke(const Host* host, Asked<pb::RevokeRequest> asked, pb::RevokeAnswer* out) {
  const auto ended = co_await asked.all->leases.End(asked.request.id());
  if (!ended.has_value()) co_return ToStatus(ended.error());
  if (!*ended) co_return ToStatus({coord::Problem::kNoSuchLease, ""});
  host->Fill(asked.all->hub.last(), out->mutable_header());
  co_return absl::OkStatus();
}

Task<absl::Status> Show(const Host* host, Asked<pb::LeaseQuestion> asked, pb::LeaseState* out) {
  const auto shown = co_await asked.all->leases.Show(asked.request.id(), asked.request.with_keys());
  if (!shown.has_value()) co_return ToStatus(shown.error());
  const absl::Status filled = co_await FillNow(host, asked.all, out->mutable_header());
  if (!filled.ok()) co_return filled;
  out->set_id(asked.request.id());
  out->set_ttl(-1);
  if (!shown->has_value()) co_return absl::OkStatus();
  out->set_ttl((*shown)->left_ms / 1000);
  out->set_granted((*shown)->lease.ttl_ms / 1000);
  for (const std::string& key : (*shown)->keys) out->add_keys(key);
  co_return absl::OkStatus();
}

Task<absl::Status> List(const Host* host, Asked<pb::ListLeases> asked, pb::LeaseList* out) {
  const auto leases = co_await asked.all->leases.List();
  if (!leases.has_value()) co_return ToStatus(leases.error());
  for (const int64_t lease : *leases) out->add_leases()->set_id(lease);
  co_return co_await FillNow(host, asked.all, out->mutable_header());
}

}  // namespace

void AddLeaseServices(Host* host, h2::Server* server) {
  const std::string lease = "/etcdserverpb.Lease/";
  AddCall<pb::GrantRequest, pb::GrantAnswer>(
      host, server, lease + "LeaseGrant",
      [host](auto asked, pb::GrantAnswer* out) { return Grant(host, asked, out); });
  AddCall<pb::RevokeRequest, pb::RevokeAnswer>(
      host, server, lease + "LeaseRevoke",
      [host](auto asked, pb::RevokeAnswer* out) { return Revoke(host, asked, out); });
  AddCall<pb::LeaseQuestion, pb::LeaseState>(
      host, server, lease + "LeaseTimeToLive",
      [host](auto asked, pb::LeaseState* out) { return Show(host, asked, out); });
  AddCall<pb::ListLeases, pb::LeaseList>(
      host, server, lease + "LeaseLeases",
      [host](auto asked, pb::LeaseList* out) { return List(host, asked, out); });
  server->Handle(lease + "LeaseKeepAlive", [host](CallPtr call, std::string message) {
    const auto stream = std::make_shared<RenewalStream>(host, std::move(call));
    host->Spawn(RenewalStream::Run(stream, std::move(message)));
  });
}

}  // namespace steno::etcd
