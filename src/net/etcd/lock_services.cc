// Lock and Election: the same line of keys that SQL's locks stand in.
#include "absl/status/statusor.h"
#include "net/etcd/services.h"
#include "steno/etcd/election.pb.h"
#include "steno/etcd/lock.pb.h"

namespace steno::etcd {
namespace {

// Who waits looks again after so long, whatever he was told.
constexpr int64_t kLookEveryNs = 10'000'000'000;
// How long the lease lives of who brings none, as etcd has it.
constexpr int64_t kOwnTtlMs = 60'000;
constexpr int64_t kEnterAgainNs = 500'000'000;

bool IsProblem(const coord::KeysResult<coord::Lock>& entered, coord::Problem problem) {
  return !entered.has_value() && entered.error().problem == problem;
}

// Waits until it is set, for a while.
Task<void> WaitFor(Executor* executor, Promise<bool> woken) {
  const TimerId timer = executor->PostAfter(kLookEveryNs, [woken] { woken.Set(false); });
  co_await woken.GetFuture();
  executor->CancelTimer(timer);
}

// Waits until the place is the first, and returns a revision at which it was. Fails if the client
// has gone, or the place is lost. `renews`: its lease is nobody else's.
Task<absl::StatusOr<int64_t>> WaitInLine(Host* host, h2::Call* call, coord::Lock lock,
                                         bool renews) {
  for (;;) {
    coord::Coordination* const all = host->coordination();
    if (all == nullptr) co_return NoLeader();
    const Promise<bool> woken;
    call->WakeWhenGone(woken);
    if (call->gone()) co_return absl::CancelledError("the client is gone");
    // Where that fails the line tells what has become of the place.
    if (renews) (void)co_await all->leases.Renew(lock.lease);
    const auto line = co_await all->locks.Look(lock.name);
    if (!line.has_value()) co_return ToStatus(line.error());
    if (line->Find(lock.token) == nullptr) {
      co_return ToStatus({coord::Problem::kNoSuchLease, ""});
    }
    if (line->IsFirst(lock.token)) co_return line->revision;
    const auto ends = co_await all->feed.Await(line->Concerning(lock.token), line->revision,
                                               /*ends=*/true, woken);
    co_await WaitFor(all->executor, woken);
  }
}

// Takes the last place in the line, and then is like WaitInLine. A client without a lease gets one,
// which lives until it has the lock, and for kOwnTtlMs from then on.
Task<absl::StatusOr<int64_t>> Hold(Host* host, coord::Coordination* all, h2::Call* call,
                                   std::string name, std::string value, int64_t lease,
                                   coord::Lock* lock) {
  coord::KeysResult<coord::Lock> entered = coord::Lock();
  if (lease == 0) {
    entered = co_await all->locks.Enter(std::move(name), std::move(value), kOwnTtlMs);
  } else {
    entered = co_await all->locks.EnterWith(name, value, lease);
    // The place may exist. Only an attempt that is answered can keep or withdraw it.
    const bool unknown = IsProblem(entered, coord::Problem::kUnknown);
    while (unknown && !call->gone() &&
           (IsProblem(entered, coord::Problem::kUnknown) ||
            IsProblem(entered, coord::Problem::kUnavailable))) {
      co_await Sleep(kEnterAgainNs);
      entered = co_await all->locks.EnterWith(name, value, lease);
    }
  }
  if (!entered.has_value()) co_return ToStatus(entered.error());
  *lock = *std::move(entered);
  if (lock->was_held) co_return lock->entered;
  const auto held = co_await WaitInLine(host, call, *lock, /*renews=*/lease == 0);
  if (held.ok()) co_return held;
  // Nobody would know that it holds the lock.
  if (lease == 0) {
    co_await all->locks.Abandon(std::vector<int64_t>(1, lock->lease));
  } else {
    (void)co_await all->locks.Withdraw(*lock);
  }
  co_return held;
}

Task<absl::Status> Erase(const Host* host, coord::Coordination* all, std::string key,
                         int64_t created, pb::Header* header) {
  coord::DeleteOp erase;
  erase.range.key = key;
  coord::TxnOp txn = Alone(std::move(erase));
  if (created != 0) {
    coord::Compare same;
    same.range.key = std::move(key);
    same.field = coord::Field::kCreate;
    same.number = created;
    txn.compares.push_back(std::move(same));
  }
  const auto answer = co_await all->keys.Run(std::move(txn));
  if (!answer.has_value()) co_return ToStatus(answer.error());
  host->Fill(answer->revision, header);
  co_return absl::OkStatus();
}

Task<absl::Status> Take(Host* host, Asked<v3lockpb::TakeRequest> asked, v3lockpb::TakeAnswer* out) {
  coord::Lock lock;
  const auto held_at = co_await Hold(host, asked.all, &asked.call, asked.request.name(), "",
                                     asked.request.lease(), &lock);
  if (!held_at.ok()) co_return held_at.status();
  // A read at this revision sees all writes of the previous holder.
  host->Fill(*held_at, out->mutable_header());
  out->set_key(lock.key);
  co_return absl::OkStatus();
}

// --- Elections ---

namespace el = v3electionpb;

Task<absl::Status> Campaign(Host* host, Asked<el::RunRequest> asked, el::RunAnswer* out) {
  const el::RunRequest& request = asked.request;
  coord::Lock lock;
  const auto held_at = co_await Hold(host, asked.all, &asked.call, request.name(), request.value(),
                                     request.lease(), &lock);
  if (!held_at.ok()) co_return held_at.status();
  host->Fill(lock.token, out->mutable_header());
  out->mutable_place()->set_name(lock.name);
  out->mutable_place()->set_key(lock.key);
  out->mutable_place()->set_revision(lock.token);
  out->mutable_place()->set_lease(lock.lease);
  co_return absl::OkStatus();
}

// The request names no place.
absl::Status NoPlace() {
  return absl::UnknownError("\"leader\" field must be provided");
}

Task<absl::Status> Proclaim(const Host* host, Asked<el::SayRequest> asked, el::SayAnswer* out) {
  if (!asked.request.has_place()) co_return NoPlace();
  const el::Place& place = asked.request.place();
  coord::Lock lock{place.name(), place.key(), place.lease(), place.revision()};
  const auto said = co_await asked.all->locks.SetValue(std::move(lock), asked.request.value());
  if (!said.has_value()) co_return ToStatus(said.error());
  host->Fill(asked.all->hub.last(), out->mutable_header());
  if (*said) co_return absl::OkStatus();
  co_return absl::UnknownError("election: not leader");
}

Task<absl::Status> Resign(const Host* host, Asked<el::ResignRequest> asked, el::ResignAnswer* out) {
  if (!asked.request.has_place()) co_return NoPlace();
  const el::Place& place = asked.request.place();
  co_return co_await Erase(host, asked.all, place.key(), place.revision(), out->mutable_header());
}

Task<absl::Status> TellLeader(const Host* host, Asked<el::LeaderQuestion> asked,
                              el::LeaderAnswer* out) {
  const auto line = co_await asked.all->locks.Look(asked.request.name());
  if (!line.has_value()) co_return ToStatus(line.error());
  host->Fill(line->revision, out->mutable_header());
  if (line->places.empty()) co_return absl::UnknownError("election: no leader");
  ToProto(line->places[0], out->mutable_key());
  co_return absl::OkStatus();
}

// Tells of each leader, and of what he says of himself.
Task<void> Observe(Host* host, CallPtr call, std::string message) {
  el::LeaderQuestion request;
  if (!request.ParseFromString(message)) co_return call->Finish(NoSuchMessage());
  int64_t told = 0;
  for (;;) {
    coord::Coordination* const all = host->coordination();
    if (all == nullptr) co_return call->Finish(NoLeader());
    const Promise<bool> woken;
    call->WakeWhenGone(woken);
    if (!co_await call->Drained()) co_return;
    const auto line = co_await all->locks.Look(request.name());
    if (!line.has_value()) co_return call->Finish(ToStatus(line.error()));
    if (!line->places.empty() && line->places[0].mod_revision != told) {
      told = line->places[0].mod_revision;
      el::LeaderAnswer answer;
      host->Fill(line->revision, answer.mutable_header());
      ToProto(line->places[0], answer.mutable_key());
      call->Send(answer.SerializeAsString());
    }
    std::vector<coord::KeyRange> all_places = {coord::KeyRange::Prefix(request.name() + "/")};
    const auto changes =
        co_await all->feed.Await(std::move(all_places), line->revision, /*ends=*/false, woken);
    co_await WaitFor(all->executor, woken);
  }
}

}  // namespace

void AddLockServices(Host* host, h2::Server* server) {
  using v3lockpb::GiveAnswer;
  using v3lockpb::GiveRequest;
  using v3lockpb::TakeAnswer;
  using v3lockpb::TakeRequest;
  AddCall<TakeRequest, TakeAnswer>(
      host, server, "/v3lockpb.Lock/Lock",
      [host](auto asked, TakeAnswer* out) { return Take(host, asked, out); });
  AddCall<GiveRequest, GiveAnswer>(
      host, server, "/v3lockpb.Lock/Unlock", [host](auto asked, GiveAnswer* out) {
        return Erase(host, asked.all, asked.request.key(), 0, out->mutable_header());
      });
  const std::string election = "/v3electionpb.Election/";
  AddCall<el::RunRequest, el::RunAnswer>(
      host, server, election + "Campaign",
      [host](auto asked, el::RunAnswer* out) { return Campaign(host, asked, out); });
  AddCall<el::SayRequest, el::SayAnswer>(
      host, server, election + "Proclaim",
      [host](auto asked, el::SayAnswer* out) { return Proclaim(host, asked, out); });
  AddCall<el::LeaderQuestion, el::LeaderAnswer>(
      host, server, election + "Leader",
      [host](auto asked, el::LeaderAnswer* out) { return TellLeader(host, asked, out); });
  AddCall<el::ResignRequest, el::ResignAnswer>(
      host, server, election + "Resign",
      [host](auto asked, el::ResignAnswer* out) { return Resign(host, asked, out); });
  server->Handle(election + "Observe", [host](CallPtr call, std::string message) {
    host->Spawn(Observe(host, std::move(call), std::move(message)));
  });
}

}  // namespace steno::etcd
