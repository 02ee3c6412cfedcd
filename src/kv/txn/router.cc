#include "kv/txn/router.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "kv/api/request_info.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {
namespace {

using kv::BatchRequest;
using kv::BatchResponse;
using kv::NodeId;

constexpr int64_t kNsPerMs = 1'000'000;
// A request that was served for this long before it was turned away had found its leaseholder:
// looking begins anew.
constexpr int64_t kServedNs = 1'000 * kNsPerMs;
// An unanswered attempt that took longer was served until its node fell silent (NodeSender ends it
// within this time then): only the silence counts as looking.
constexpr int64_t kSilenceNs = 4'000 * kNsPerMs;
// Hints that are followed at once, before pausing: two replicas may each take the other for it.
constexpr int kHintsMax = 3;
// After this long without a leaseholder the range may have moved, so the router looks it up; and
// again at this interval.
constexpr int64_t kRefreshAfterMs = 50;
constexpr int64_t kRefreshNs = 500 * kNsPerMs;
constexpr int64_t kLookForNearerNs = 5'000 * kNsPerMs;
// Looking anew for a range that nobody has heard of.
constexpr int64_t kLostPauseUs = 20'000;

BatchResponse Refusal(kv::Refusal refusal) {
  BatchResponse response;
  response.result = std::move(refusal);
  return response;
}

// Returns the least that this node has borrowed of the batch's keys.
kv::Borrowed BorrowedOf(kv::LocalReads* local, kv::RangeId range, const BatchRequest& batch) {
  kv::Borrowed least = kv::Borrowed::kRange;
  std::optional<kv::KeyView> last_index;
  kv::VisitSpans(batch, [&](kv::KeyView start, kv::KeyView) {
    const kv::KeyView index = kv::keys::IndexPrefixOf(start);
    const bool is_first = !last_index.has_value();
    if (std::exchange(last_index, index) == index) return;
    least = std::min(least, local->Borrows(range, start, is_first));
  });
  return least;
}

// Ranges do not know of each other's locks, so only a batch for one range can have spares.
Task<RoutedResponse> SendWithFewerSpares(Router* router, BatchRequest batch, const ReadTime* time) {
  const size_t half = batch.requests.size() / 2;
  batch.requests.resize(std::clamp<size_t>(batch.locks_max, half, batch.requests.size()));
  if (batch.requests.size() <= batch.locks_max) batch.locks_max = 0;
  co_return co_await router->Send(batch, time);
}

}  // namespace

// What is known after some attempts at one request.
class Router::Attempts {
 public:
  enum class Next { kDone, kTryNow, kPause };

  // `maybe_executed`: an earlier attempt, at whatever range, may have been.
  Attempts(RangeEntry entry, const BatchRequest& request, int64_t now_ns, bool* maybe_executed)
      : entry_(std::move(entry)),
        info_(request.requests.empty() ? kNoInfo : kv::InfoOf(request.requests[0])),
        looking_since_ns_(now_ns),
        maybe_executed_(*maybe_executed) {}

  // Whom to ask; none if the range has no known replica.
  NodeId Target() {
    if (entry_.leaseholder.valid()) return asked_ = entry_.leaseholder;
    const size_t n = entry_.replicas.size();
    if (n == 0) return NodeId();
    NodeId next = entry_.replicas[next_replica_++ % n];
    // Not the one that has just failed, if there is another.
    if (next == asked_ && n > 1) next = entry_.replicas[next_replica_++ % n];
    return asked_ = next;
  }

  // No answer: it may have been executed.
  Next OnSilence(NodeId target, int64_t began_ns, int64_t now_ns) {
    maybe_executed_ = true;
    is_overloaded_ = false;
    looking_since_ns_ += std::max<int64_t>(0, now_ns - began_ns - kSilenceNs);
    entry_.leaseholder = NodeId();
    last_ = absl::StrCat("node ", target.value(), " did not answer");
    return Next::kPause;
  }

  Next OnResponse(NodeId target, BatchResponse* response, int64_t began_ns, int64_t now_ns) {
    if (response->ok()) return Next::kDone;
    is_overloaded_ = false;
    const kv::Refusal& refusal = response->refusal();
    if (const auto* elsewhere = std::get_if<kv::NotLeaseholder>(&refusal)) {
      if (now_ns - began_ns > kServedNs) looking_since_ns_ = now_ns;
      return FollowHint(target, elsewhere->leaseholder);
    }
    // The request itself was not looked at.
    if (std::holds_alternative<kv::WrongRange>(refusal)) return Next::kDone;
    if (const auto* unavailable = std::get_if<kv::Unavailable>(&refusal)) {
      last_ = absl::StrCat("node ", target.value(), ": ", unavailable->reason);
      is_overloaded_ = unavailable->overloaded;
      // No other replica can serve in the place of an overloaded leaseholder.
      entry_.leaseholder = is_overloaded_ ? target : NodeId();
      return Next::kPause;
    }
    if (const auto* ambiguous = std::get_if<kv::Ambiguous>(&refusal)) {
      maybe_executed_ = true;
      if (now_ns - began_ns > kServedNs) looking_since_ns_ = now_ns;
      last_ = absl::StrCat("node ", target.value(), ": ", ambiguous->reason);
      return Next::kPause;
    }
    if (maybe_executed_ && !Conclusive(refusal)) {
      *response = Refusal(kv::Ambiguous{
          absl::StrCat("an answer was lost, and the next was ", kv::ToString(refusal))});
    }
    return Next::kDone;
  }

  // Takes newer replicas than those that it began with.
  void Update(RangeEntry entry) {
    if (entry.generation > entry_.generation) entry_ = std::move(entry);
  }

  bool TimedOut(int64_t now_ns, int64_t timeout_ms) const {
    return now_ns - looking_since_ns_ >= timeout_ms * kNsPerMs;
  }

  BatchResponse GiveUp(int64_t timeout_ms) const {
    std::string text = is_overloaded_
                           ? absl::StrCat("range ", entry_.range.value(),
                                          " is overloaded: it has refused the request for ")
                           : absl::StrCat("no leaseholder for range ", entry_.range.value(),
                                          ": no quorum reachable within ");
    absl::StrAppend(&text, timeout_ms / 1000, " s");
    if (!last_.empty()) absl::StrAppend(&text, "; ", last_);
    if (maybe_executed_ && info_.writes) return Refusal(kv::Ambiguous{std::move(text)});
    return Refusal(kv::Unavailable{std::move(text), is_overloaded_});
  }

 private:
  Next FollowHint(NodeId target, NodeId hint) {
    last_ = absl::StrCat("node ", target.value(), " is not the leaseholder");
    const bool new_hint = hint.valid() && hint != target;
    entry_.leaseholder = new_hint ? hint : NodeId();
    if (!new_hint || hints_ == kHintsMax) {
      hints_ = 0;
      return Next::kPause;
    }
    ++hints_;
    return Next::kTryNow;
  }

  // Whether the refusal would be the same had the lost attempt been executed.
  bool Conclusive(const kv::Refusal& refusal) const {
    switch (info_.repetition) {
      case kv::Repetition::kSame:
        return true;
      case kv::Repetition::kCommit:
        return std::holds_alternative<kv::RefreshFailed>(refusal) ||
               std::holds_alternative<kv::SnapshotTooOld>(refusal) ||
               std::holds_alternative<kv::NoPlace>(refusal) ||
               std::holds_alternative<kv::IntentInWay>(refusal);
      case kv::Repetition::kAbsent:
        return !std::holds_alternative<kv::DuplicateKey>(refusal);
    }
    return false;
  }

  static constexpr kv::RequestInfo kNoInfo = {};

  RangeEntry entry_;
  const kv::RequestInfo info_;
  int64_t looking_since_ns_;
  size_t next_replica_ = 0;
  NodeId asked_;
  int hints_ = 0;
  bool is_overloaded_ = false;  // by the last answer
  bool& maybe_executed_;
  std::string last_;
};

Router::Router(RouterOptions options, Rng rng) : options_(options), rng_(rng) {}

int64_t Router::PauseNs(int64_t pause_us) {
  absl::MutexLock lock(&mu_);
  return rng_.Between(pause_us / 2, pause_us) * 1000;
}

NodeId Router::FollowerFor(const RangeEntry& entry, const BatchRequest& batch,
                           const ReadTime* time) const {
  if (entry.leaseholder == options_.self || batch.requests.empty()) return {};
  // Only the leaseholder has reservations. Under a read lease, shared reads do without.
  if (batch.queueing.reserves() && batch.queueing.reserve == kv::ReserveMode::kExclusive) return {};
  const bool reads = kv::IsPlainRead(batch);
  if (reads && batch.txn.is_historical() && options_.nearest) {
    std::vector<NodeId> replicas = entry.replicas;
    replicas.insert(replicas.end(), entry.non_voters.begin(), entry.non_voters.end());
    const NodeId nearest = options_.nearest(replicas);
    return nearest == entry.leaseholder ? NodeId() : nearest;
  }
  const auto* const refresh = std::get_if<kv::RefreshRequest>(batch.requests.data());
  if (options_.local == nullptr || (!reads && refresh == nullptr)) return {};
  // A lease on an index cannot narrow the uncertainty in the rest of the range. So a transaction
  // first gets the leaseholder's clock, with a read or with a refresh that does not move.
  const bool has_clock =
      reads ? time != nullptr && time->HasObserved(entry.range) : refresh->from < batch.txn.read_ts;
  const kv::Borrowed needed = has_clock ? kv::Borrowed::kIndex : kv::Borrowed::kRange;
  return BorrowedOf(options_.local, entry.range, batch) >= needed ? options_.self : NodeId();
}

bool Router::IsNear(kv::KeyView key) const {
  const auto is_near = [this](NodeId node) {
    return node == options_.self || (options_.is_near && options_.is_near(node));
  };
  const RangeEntry entry = options_.ranges->Find(options_.ranges->RangeOf(key));
  if (entry.leaseholder.valid()) return is_near(entry.leaseholder);
  return std::ranges::any_of(entry.replicas, is_near);
}

NodeId Router::NodeBatchTarget(BatchRequest* part) const {
  if (!options_.nodes->SendsNodeBatches()) return {};
  const std::optional<kv::RangeId> range = options_.ranges->WholeRange(*part);
  if (!range.has_value()) return {};
  part->range = *range;
  const RangeEntry entry = options_.ranges->Find(*range);
  const bool is_local =
      entry.leaseholder == options_.self || FollowerFor(entry, *part, nullptr).valid();
  return is_local ? NodeId() : entry.leaseholder;
}

Task<std::optional<RoutedResponse>> Router::TryFollower(NodeId node, kv::RangeId range,
                                                        BatchRequest batch) {
  batch.range = range;
  std::optional<BatchResponse> response = co_await options_.nodes->SendTo(node, std::move(batch));
  if (!response.has_value() || !response->ok()) co_return std::nullopt;
  const kv::Timestamp observed = response->observed_now;
  co_return RoutedResponse{.response = *std::move(response), .clocks = {{range, observed}}};
}

Task<RoutedResponse> Router::SendTo(kv::RangeId range, const BatchRequest& batch,
                                    const ReadTime* time, bool* maybe_executed) {
  if (batch.txn.is_historical()) LookForNearerReplicas(range, batch);
  RangeEntry entry = options_.ranges->Find(range);
  if (const NodeId follower = FollowerFor(entry, batch, time); follower.valid()) {
    // The replica may have become the leaseholder, which needs the limit.
    BatchRequest copy = batch;
    if (time != nullptr) copy.txn.uncertainty_limit = time->uncertainty_limit(range);
    if (auto served = co_await TryFollower(follower, range, std::move(copy))) {
      co_return *std::move(served);
    }
  }
  const NodeId cached = entry.leaseholder;
  Attempts attempts(std::move(entry), batch, options_.clock->MonotonicNs(), maybe_executed);
  int64_t pause_us = options_.pause_min_us;
  for (;;) {
    const NodeId target = attempts.Target();
    Attempts::Next next = Attempts::Next::kPause;
    if (target.valid()) {
      const int64_t began_ns = options_.clock->MonotonicNs();
      BatchRequest copy = batch;
      copy.range = range;
      if (time != nullptr) copy.txn.uncertainty_limit = time->uncertainty_limit(range);
      std::optional<BatchResponse> response =
          co_await options_.nodes->SendTo(target, std::move(copy));
      const int64_t now_ns = options_.clock->MonotonicNs();
      next = response ? attempts.OnResponse(target, &*response, began_ns, now_ns)
                      : attempts.OnSilence(target, began_ns, now_ns);
      if (next == Attempts::Next::kDone) {
        if (target != cached) options_.ranges->SetLeaseholder(range, target);
        RoutedResponse routed{.response = *std::move(response), .clocks = {}, .refused_by = range};
        if (routed.ok()) routed.clocks.emplace_back(range, routed.response.observed_now);
        co_return routed;
      }
    }
    if (attempts.TimedOut(options_.clock->MonotonicNs(), options_.timeout_ms)) {
      if (cached.valid()) options_.ranges->SetLeaseholder(range, NodeId());
      co_return RoutedResponse{.response = attempts.GiveUp(options_.timeout_ms), .clocks = {}};
    }
    if (attempts.TimedOut(options_.clock->MonotonicNs(), kRefreshAfterMs)) {
      // It was merged into another range, or has split.
      if (options_.ranges->WholeRange(batch) != range) {
        co_return RoutedResponse{.response = Refusal(kv::WrongRange{}), .clocks = {}};
      }
      Refresh(range, batch);
      attempts.Update(options_.ranges->Find(range));
    }
    if (next == Attempts::Next::kPause) {
      co_await Sleep(PauseNs(pause_us));
      pause_us = std::min(pause_us * 2, options_.pause_max_us);
    }
  }
}

void Router::Refresh(kv::RangeId range, const BatchRequest& batch) {
  // The first range holds the map itself, and every node is asked for it.
  if (!options_.refresh || range == options_.ranges->first()) return;
  {
    const int64_t now_ns = options_.clock->MonotonicNs();
    absl::MutexLock lock(&mu_);
    std::erase_if(refreshed_ns_,
                  [now_ns](const auto& at) { return now_ns - at.second >= kRefreshNs; });
    if (!refreshed_ns_.emplace(range, now_ns).second) return;
  }
  std::optional<kv::Key> first;
  kv::VisitSpans(batch, [&first](kv::KeyView start, kv::KeyView) {
    if (!first.has_value()) first.emplace(start);
  });
  if (first.has_value()) options_.refresh(*std::move(first));
}

void Router::LookForNearerReplicas(kv::RangeId range, const BatchRequest& batch) {
  if (!options_.has_local_reads || !options_.has_local_reads(batch)) return;
  {
    const int64_t now_ns = options_.clock->MonotonicNs();
    const auto is_old = [now_ns](const auto& at) { return now_ns - at.second >= kLookForNearerNs; };
    absl::MutexLock lock(&mu_);
    const auto last = looked_ns_.find(range);
    if (last != looked_ns_.end() && !is_old(*last)) return;
    std::erase_if(looked_ns_, is_old);
    looked_ns_[range] = now_ns;
  }
  Refresh(range, batch);
}

// Whether there was anything new about the range of the first key that is in none of the `known`.
Task<bool> Router::LookUp(const BatchRequest& batch, const std::vector<kv::RangeInfo>& known) {
  if (!options_.look_up) co_return false;
  std::optional<kv::Key> first;
  kv::VisitSpans(batch, [&](kv::KeyView start, kv::KeyView) {
    const bool is_known = std::ranges::any_of(
        known, [start](const kv::RangeInfo& range) { return range.span.Contains(start); });
    if (!first.has_value() && !is_known) first.emplace(start);
  });
  if (!first.has_value()) co_return false;
  const std::optional<kv::RangeInfo> range = co_await options_.look_up(*std::move(first));
  co_return range.has_value() && options_.ranges->Learn({*range});
}

Task<RoutedResponse> Router::Send(const BatchRequest& batch, const ReadTime* time) {
  return Route(batch, time, /*maybe_executed=*/false);
}

Task<RoutedResponse> Router::Route(const BatchRequest& batch, const ReadTime* time,
                                   bool maybe_executed) {
  const int64_t began_ns = options_.clock->MonotonicNs();
  Blocker blocker;
  for (;;) {
    const std::optional<kv::RangeId> range = options_.ranges->WholeRange(batch);
    if (!range.has_value()) {
      if (batch.locks_max > 0) co_return co_await SendWithFewerSpares(this, batch, time);
      if (!CanBeCut(batch)) {
        RoutedResponse torn;
        torn.response = Refusal(kv::WrongRange{});
        torn.maybe_executed = maybe_executed;
        co_return torn;
      }
      co_return co_await SendParts(batch, options_.ranges->SplitBatch(batch), time, maybe_executed);
    }
    RoutedResponse routed = co_await SendTo(*range, batch, time, &maybe_executed);
    if (routed.ok()) co_return routed;
    const char* why = nullptr;
    int64_t since_ns = began_ns;
    if (const auto* wrong = std::get_if<kv::WrongRange>(&routed.refusal())) {
      if (options_.ranges->Learn(wrong->ranges) || options_.ranges->WholeRange(batch) != range ||
          co_await LookUp(batch, wrong->ranges))
        continue;
      why = "no range is known to hold the key";
    } else {
      const auto* intent = std::get_if<kv::IntentInWay>(&routed.refusal());
      if (intent == nullptr || intent->yield) co_return routed;
      kv::IntentInWay in_way = *intent;
      if (co_await SettleOrWait(std::move(in_way), &blocker)) {
        // Its sender has to stage the spans in the other ranges again while it waits.
        if (std::holds_alternative<kv::StageSpansRequest>(batch.requests[0])) co_return routed;
        continue;
      }
      why = "another transaction's commit could not be settled";
      since_ns = blocker.since_ns;
    }
    if (options_.clock->MonotonicNs() - since_ns >= options_.timeout_ms * kNsPerMs) {
      const bool open = maybe_executed && kv::InfoOf(batch.requests[0]).writes;
      routed.response = open ? Refusal(kv::Ambiguous{why}) : Refusal(kv::Unavailable{why});
      co_return routed;
    }
    co_await Sleep(PauseNs(kLostPauseUs));
  }
}

Task<std::optional<kv::WantsReply>> Router::AskGateway(kv::TxnId txn, kv::Timestamp committed_at,
                                                       kv::WantsRequest request) {
  const NodeId gateway = GatewayOf(txn);
  if (!gateway.valid()) co_return std::nullopt;
  kv::BatchRequest batch;
  batch.txn.id = txn;
  batch.txn.read_ts = committed_at;
  batch.requests.emplace_back(std::move(request));
  std::optional<BatchResponse> response =
      co_await options_.nodes->SendTo(gateway, std::move(batch));
  if (!response.has_value() || !response->ok() || response->replies().empty()) {
    co_return std::nullopt;
  }
  auto* wants = std::get_if<kv::WantsReply>(&response->replies()[0]);
  if (wants == nullptr) co_return std::nullopt;
  co_return std::move(*wants);
}

Task<void> Router::SendPart(const BatchRequest* part, const ReadTime* time, bool maybe_executed,
                            RoutedResponse* response, Promise<bool> done) {
  *response = co_await Route(*part, time, maybe_executed);
  done.Set(true);
}

Task<RoutedResponse> Router::SendParts(const BatchRequest& batch, std::vector<BatchPart> parts,
                                       const ReadTime* time, bool maybe_executed) {
  Executor* const executor = co_await CurrentExecutor{};
  std::vector<RoutedResponse> routed(parts.size());
  std::vector<std::optional<BatchResponse>> responses(parts.size());
  std::vector<Future<bool>> others;
  std::vector<size_t> in_turn;
  for (size_t i = 0; i < parts.size(); ++i) {
    // The last one needs no task of its own.
    if (parts[i].waits || (in_turn.empty() && i + 1 == parts.size())) {
      in_turn.push_back(i);
      continue;
    }
    Promise<bool> done;
    others.push_back(done.GetFuture());
    tasks_->Start(executor,
                  SendPart(&parts[i].batch, time, maybe_executed, &routed[i], std::move(done)));
  }
  std::vector<bool> sent(parts.size(), true);
  bool refused = false;
  for (size_t i : in_turn) {
    sent[i] = !refused;
    if (refused) continue;
    routed[i] = co_await Route(parts[i].batch, time, maybe_executed);
    refused = !routed[i].ok();
  }
  for (Future<bool>& done : others) co_await std::move(done);
  RoutedResponse whole;
  for (size_t i = 0; i < parts.size(); ++i) {
    if (!sent[i]) continue;
    whole.clocks.insert(whole.clocks.end(), routed[i].clocks.begin(), routed[i].clocks.end());
    responses[i] = std::move(routed[i].response);
  }
  size_t worst = 0;
  whole.response = JoinResponses(batch, parts, std::move(responses), &worst);
  if (!whole.ok()) whole.refused_by = routed[worst].refused_by;
  co_return whole;
}

}  // namespace steno::txn
