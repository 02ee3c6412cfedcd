#include "server/compound_requests.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "sql/exec/pushdown/update_program.h"

namespace steno::server {
namespace {

// The gateway cannot abandon a forwarded update, and the commit must begin before it expires. After
// this long the gateway is told to wait for the lock itself; the request stays in the queue, and
// keeps the transaction's place there.
constexpr int64_t kLockPatienceNs = 250'000'000;
constexpr int64_t kUpdateProgramMaxNs = 50'000'000;

class ForwardedUpdate : public std::enable_shared_from_this<ForwardedUpdate> {
 public:
  ForwardedUpdate(const StoreFront::Context& context, kv::BatchRequest request,
                  StoreFront::Done done, std::optional<kv::NodeId> from)
      : context_(context), request_(std::move(request)), done_(std::move(done)), from_(from) {}

  void Start() {
    kv::BatchRequest lock{request_.range, request_.txn, request_.guards, {request_.requests[0]}};
    lock.queueing = request_.queueing;
    context_.store->Execute(
        std::move(lock),
        [self = shared_from_this()](kv::BatchResponse read) { self->OnLocked(std::move(read)); },
        from_);
    if (wait_is_over_) return;
    context_.executor->PostAfter(kLockPatienceNs, [weak = weak_from_this()] {
      const std::shared_ptr<ForwardedUpdate> self = weak.lock();
      if (self == nullptr || self->wait_is_over_.exchange(true)) return;
      self->done_({.result = kv::Refusal(kv::Unavailable{"the row is still locked"})});
    });
  }

 private:
  kv::GetReply& row() { return std::get<kv::GetReply>(read_.replies()[0]); }

  void OnLocked(kv::BatchResponse read) {
    if (wait_is_over_.exchange(true)) return;
    read_ = std::move(read);
    if (!read_.ok() || !row().value.has_value()) return done_(std::move(read_));
    // SQL does not run on the store's strand.
    context_.executor->Post([self = shared_from_this()] { self->Commit(); });
  }

  void Commit() {
    const kv::Key& key = std::get<kv::GetRequest>(request_.requests[0]).key;
    const Clock* const clock = context_.clock;
    const int64_t until_ns = clock->MonotonicNs() + kUpdateProgramMaxNs;
    std::optional<std::string> value =
        sql::RunUpdateProgram(request_.program, key, *row().value, context_.memory,
                              [clock, until_ns] { return clock->MonotonicNs() > until_ns; });
    if (!value.has_value()) return done_(std::move(read_));
    auto commit = std::get<kv::CommitRequest>(std::move(request_.requests[1]));
    commit.writes = {{key, value}};
    commit.abortable = true;
    commit.held.keys.push_back({key, row().version});
    commit.held.keys.insert(commit.held.keys.end(), request_.guards.begin(), request_.guards.end());
    // A copy of the request that reaches a later lease must not commit: the gateway may have gone
    // on after the answer to the first.
    commit.held.since = request_.txn.read_ts;
    kv::BatchRequest batch{.range = request_.range, .txn = std::move(request_.txn)};
    batch.txn.read_ts = batch.txn.uncertainty_limit = read_.read_ts;
    batch.completes_quorum = request_.completes_quorum;
    batch.queueing = request_.queueing;
    batch.requests.emplace_back(std::move(commit));
    context_.store->Execute(
        std::move(batch),
        [self = shared_from_this(), value = std::move(value)](kv::BatchResponse response) mutable {
          self->OnCommitted(std::move(response), std::move(value));
        },
        from_);
  }

  void OnCommitted(kv::BatchResponse response, std::optional<std::string> value) {
    if (response.ok()) {
      std::vector<kv::Reply>& replies = response.replies();
      const kv::Timestamp at = std::get<kv::CommitReply>(replies[0]).commit_ts;
      replies.insert(replies.begin(), kv::GetReply{std::move(value), at});
    } else if (!std::holds_alternative<kv::Ambiguous>(response.refusal())) {
      response = std::move(read_);
    }
    done_(std::move(response));
  }

  const StoreFront::Context context_;
  kv::BatchRequest request_;
  StoreFront::Done done_;
  const std::optional<kv::NodeId> from_;
  std::atomic<bool> wait_is_over_ = false;  // whoever sets it answers
  kv::BatchResponse read_;
};

// Returns no requests if the response is not a short page.
std::vector<kv::Request> LocksForPage(kv::BatchResponse& scanned, kv::LockStrength strength) {
  std::vector<kv::Request> locks;
  if (!scanned.ok() || scanned.replies().size() != 1) return locks;
  const auto* const page = std::get_if<kv::ScanReply>(scanned.replies().data());
  if (page == nullptr || std::ssize(page->rows) > kv::kScanLockRowsMax) return locks;
  for (size_t i = 0; i < page->rows.size(); ++i) {
    locks.emplace_back(kv::GetRequest{kv::Key(page->key(i)), strength, kv::WaitPolicy::kError});
  }
  // In key order, like all other locks, also after a reverse scan.
  std::ranges::sort(locks, {}, [](const kv::Request& lock) -> const kv::Key& {
    return std::get<kv::GetRequest>(lock).key;
  });
  return locks;
}

size_t CountSkipped(const std::vector<kv::Reply>& replies) {
  return static_cast<size_t>(std::ranges::count_if(replies, [](const kv::Reply& reply) {
    const auto* const get = std::get_if<kv::GetReply>(&reply);
    return get != nullptr && get->skipped;
  }));
}

}  // namespace

void ServeForwardedUpdate(const StoreFront::Context& context, kv::BatchRequest request,
                          StoreFront::Done done, std::optional<kv::NodeId> from) {
  std::make_shared<ForwardedUpdate>(context, std::move(request), std::move(done), from)->Start();
}

void ServeLockingScan(const StoreFront::Context& context, kv::BatchRequest request,
                      StoreFront::Done done, std::optional<kv::NodeId> from) {
  auto on_scanned =
      [context, from, strength = request.locks_rows, done = std::move(done),
       locks = kv::BatchRequest{.range = request.range,
                                .txn = request.txn,
                                .queueing = request.queueing}](kv::BatchResponse scanned) mutable {
        locks.requests = LocksForPage(scanned, strength);
        if (locks.requests.empty()) return done(std::move(scanned));
        // At the scan's time, so a row that has changed since is refused.
        locks.txn.read_ts = locks.txn.uncertainty_limit = scanned.read_ts;
        locks.txn.can_forward_read_ts = false;
        locks.queueing.reserve = kv::ReserveMode::kOff;
        auto on_locked = [done = std::move(done),
                          scanned = std::move(scanned)](const kv::BatchResponse& locked) mutable {
          if (locked.ok()) scanned.replies().emplace_back(kv::EmptyReply{});
          done(std::move(scanned));
        };
        // The replica that calls this is still busy with the scan.
        context.executor->Post([store = context.store, from, locks = std::move(locks),
                                on_locked = std::move(on_locked)]() mutable {
          store->Execute(std::move(locks), std::move(on_locked), from);
        });
      };
  context.store->Execute(std::move(request), std::move(on_scanned), from);
}

void ServeRefreshingLock(const StoreFront::Context& context, kv::BatchRequest request,
                         StoreFront::Done done, std::optional<kv::NodeId> from,
                         kv::ExecuteAtRange execute) {
  kv::BatchRequest checks{.txn = request.txn};
  for (kv::RangeRefresh& refresh : std::exchange(request.refreshes, {})) {
    checks.ranges.push_back(refresh.range);
    checks.requests.emplace_back(std::move(refresh.reads));
  }
  auto on_locked = [executor = context.executor, execute = std::move(execute),
                    done = std::move(done),
                    checks = std::move(checks)](kv::BatchResponse locked) mutable {
    if (!locked.ok() || locked.read_ts <= checks.txn.read_ts) return done(std::move(locked));
    checks.txn.read_ts = checks.txn.uncertainty_limit = locked.read_ts;
    checks.txn.can_forward_read_ts = checks.txn.can_pass_newer = false;
    auto on_checked = [done = std::move(done),
                       locked = std::move(locked)](const kv::BatchResponse& checked) mutable {
      if (checked.ok()) locked.replies().emplace_back(kv::EmptyReply{});
      done(std::move(locked));
    };
    // The replica that calls this is still busy with the locks.
    executor->Post([execute = std::move(execute), checks = std::move(checks),
                    on_checked = std::move(on_checked)]() mutable {
      execute(std::move(checks), std::move(on_checked));
    });
  };
  context.store->Execute(std::move(request), std::move(on_locked), from);
}

Task<void> ServeSpareLocks(StoreFront::Context context, kv::BatchRequest request,
                           StoreFront::Done done, std::optional<kv::NodeId> from) {
  // All steps have to read at one time.
  request.txn.can_forward_read_ts = request.txn.can_pass_newer = false;
  std::optional<kv::BatchResponse> whole;
  std::span<kv::Request> rest = request.requests;
  size_t missing = request.locks_max;
  do {
    const std::span<kv::Request> tried = rest.first(std::min(missing, rest.size()));
    rest = rest.subspan(tried.size());
    kv::BatchRequest step{request.range, request.txn, std::exchange(request.guards, {}), {}};
    std::ranges::move(tried, std::back_inserter(step.requests));
    const Promise<kv::BatchResponse> answered;
    context.store->Execute(
        std::move(step),
        [answered](kv::BatchResponse response) { answered.Set(std::move(response)); }, from);
    kv::BatchResponse response = co_await answered.GetFuture();
    missing = response.ok() ? CountSkipped(response.replies()) : 0;
    if (!whole.has_value()) {
      whole = std::move(response);
    } else if (response.ok()) {
      std::ranges::move(response.replies(), std::back_inserter(whole->replies()));
    }
  } while (missing > 0 && !rest.empty());
  done(*std::move(whole));
}

}  // namespace steno::server
