#include "kv/txn/db.h"

#include <utility>
#include <variant>

#include "base/check.h"
#include "base/encoding.h"
#include "base/status_macros.h"
#include "kv/api/id_counters.h"
#include "kv/api/keys.h"
#include "kv/api/txn_retries.h"
#include "kv/txn/commit/commit_floor.h"
#include "kv/txn/coordinator.h"
#include "kv/txn/errors.h"
#include "kv/txn/lock/wait_exam.h"
#include "kv/txn/read/change_reader.h"
#include "kv/txn/read/historical_txn.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {
namespace {

using kv::KvResult;

}  // namespace

GatewayDb::GatewayDb(Router* router, hlc::HybridClock* clock, Executor* executor,
                     const kv::ClusterSettings* settings, Rng rng, const GatewayOptions& options)
    : node_(options.node),
      clock_(clock),
      heartbeater_(router, &clock->clock(),
                   options.heartbeat_executor ? options.heartbeat_executor : executor,
                   &background_),
      deadlocks_(router, clock, executor, &background_),
      guard_holds_(router, clock, executor, &background_,
                   {.thresholds = options.thresholds,
                    .farthest_us = options.round_trip_us,
                    .round_trip_to_us = options.round_trip_to_us}),
      open_reads_(clock),
      reservers_(router, &clock->clock(), executor, &background_),
      gap_locks_(&clock->clock(), options.thresholds.batch_keys),
      commit_floor_(std::make_unique<CommitFloor>(clock, options.round_trip_us)),
      commit_news_(&context_),
      settle_together_(
          router, &clock->clock(), executor, &background_,
          {options.thresholds.unsettled_keys, options.closed_lag_us, options.round_trip_us}),
      clock_exchange_(router, clock, executor, &background_, options.peers,
                      [are_alive = options.peers_are_alive] { return !are_alive || are_alive(); }),
      commit_wait_(&clock_exchange_, clock, &background_, options.clock_estimates),
      stale_read_time_(options.stale_read_time),
      retention_horizon_(options.retention_horizon),
      context_{.db = this,
               .router = router,
               .clock = clock,
               .clocks = &clock_exchange_,
               .commit_wait = &commit_wait_,
               .heartbeater = &heartbeater_,
               .deadlocks = &deadlocks_,
               .guard_holds = &guard_holds_,
               .open_reads = &open_reads_,
               .open_commits = &open_commits_,
               .commit_floor = commit_floor_.get(),
               .commit_news = &commit_news_,
               .commit_routes = &commit_routes_,
               .settle_together = &settle_together_,
               .loads = &loads_,
               .contended = &contended_,
               .reservers = &reservers_,
               .gap_locks = &gap_locks_,
               .settings = settings,
               .overflow = options.overflow,
               .thresholds = options.thresholds,
               .node = options.node,
               .local = options.local,
               .factor_of = options.factor_of,
               .goals = options.goals,
               .round_trip_us = options.round_trip_us,
               .executor = executor,
               .background = &background_},
      rng_(rng),
      loads_(this, &clock->clock(), executor, options.thresholds, options.loads) {}

GatewayDb::~GatewayDb() = default;

kv::TxnId GatewayDb::NewTxnId() {
  kv::TxnId id;
  absl::MutexLock lock(&mu_);
  while (!id.valid()) id = MakeTxnId(clock_->clock().WallUs(), rng_.Next(), node_);
  return id;
}

std::unique_ptr<kv::Txn> GatewayDb::Begin(kv::TxnOptions options) {
  if (!options.as_of.empty()) {
    return std::make_unique<HistoricalTxn>(&context_, NewTxnId(), std::move(options));
  }
  return std::make_unique<Coordinator>(&context_, NewTxnId(), std::move(options));
}

static Task<KvResult<int64_t>> AdvanceCounter(kv::Txn* txn, kv::Key key, int64_t count) {
  CO_ASSIGN_OR_RETURN(const kv::GetResult row,
                      co_await txn->Get(key, {.lock = kv::LockStrength::kExclusive}));
  int64_t next = kv::kFirstCounterValue;
  if (row.value) {
    std::string_view bytes = *row.value;
    if (!DecodeInt64(&bytes, &next)) {
      co_return kv::Error{
          .kind = kv::ErrorKind::kInternal, .message = "an id counter is damaged", .key = key};
    }
  }
  if (count > INT64_MAX - next) {
    co_return kv::Error{.kind = kv::ErrorKind::kTooLarge, .message = "ids are used up", .key = key};
  }
  std::string value;
  EncodeInt64(next + count, &value);
  txn->Put(key, std::move(value));
  co_return next;
}

Task<KvResult<int64_t>> GatewayDb::AllocateIds(std::string counter, int64_t count) {
  CHECK(count > 0);
  CHECK(kv::IsIdCounter(counter)) << counter << " is not in kv::kIdCounters";
  // After an ambiguous commit ids may be lost, which is allowed; none is returned twice.
  std::function<Task<KvResult<int64_t>>(kv::Txn*)> advance = [key = kv::keys::IdCounter(counter),
                                                              count](kv::Txn* txn) {
    return AdvanceCounter(txn, key, count);
  };
  const kv::TxnOptions options{.label = kv::kIdAllocationLabel, .order = kv::RealTimeOrder::kNone};
  const KvResult<int64_t> first = co_await kv::RunInTxn<int64_t>(
      this, options, {.repeats_ambiguous = true}, std::move(advance));
  // A commit moves the clock past its timestamp.
  if (first.has_value()) RaiseCommitFloor(clock_->Latest());
  co_return first;
}

void GatewayDb::RaiseCommitFloor(kv::Timestamp ts) {
  commit_floor_->Raise(ts);
}

std::optional<kv::BatchResponse> GatewayDb::Answer(const kv::BatchRequest& request) {
  if (request.requests.empty()) return std::nullopt;
  const auto* const question = std::get_if<kv::WantsRequest>(request.requests.data());
  if (question == nullptr) return std::nullopt;
  kv::BatchResponse response;
  const kv::TxnId& txn = request.txn.id;
  kv::WantsReply wants{deadlocks_.Wants(txn), open_commits_.Has(txn)};
  if (question->gap != 0) {
    wants.keys = gap_locks_.Recall({txn, question->gap});
  } else if (question->inquiry != kv::Inquiry::kLocks) {
    reservers_.Answer(request.txn, *question, &wants);
  } else if (wants.keys.empty() && txn != kNoTxn) {
    // It may have committed, and somebody has met what is left of that.
    OnOwnIntentMet({txn, {}, request.txn.read_ts});
  }
  response.result = std::vector<kv::Reply>{std::move(wants)};
  response.observed_now = clock_->Now();
  return response;
}

void GatewayDb::OnOwnIntentMet(const kv::IntentMet& met) {
  // Another part of its commit may wait for a reservation, and a younger commit would give up.
  reservers_.HurryCommit(met.txn);
  if (!commit_news_.OnMet(met)) settle_together_.Hurry();
}

void GatewayDb::OnIntentMet(const kv::IntentMet& met) {
  if (GatewayOf(met.txn) == node_) return OnOwnIntentMet(met);
  const auto tell = [](Router* router, kv::TxnId id, kv::Timestamp committed_at) -> Task<void> {
    (void)co_await router->AskGateway(id, committed_at);
  };
  background_.Start(context_.executor, tell(context_.router, met.txn, met.committed_at));
}

void GatewayDb::ExamineWait(kv::WaitExam exam, absl::AnyInvocable<void(kv::WaitVerdict)> done) {
  const auto examine = [](Task<kv::WaitVerdict> verdict,
                          absl::AnyInvocable<void(kv::WaitVerdict)> answer) -> Task<void> {
    answer(co_await verdict);
  };
  background_.Spawn(
      context_.executor,
      examine(Examine(context_.router, &deadlocks_, std::move(exam)), std::move(done)));
}

void GatewayDb::RecallGap(kv::GapId gap, absl::AnyInvocable<void(std::vector<kv::Key>)> done) {
  const auto recall = [](Router* router, kv::GapId id, decltype(done) answer) -> Task<void> {
    kv::WantsRequest request{.gap = id.number};
    auto reply = co_await router->AskGateway(id.txn, {}, std::move(request));
    if (reply.has_value()) answer(std::move(reply->keys));
  };
  background_.Spawn(context_.executor, recall(context_.router, gap, std::move(done)));
}

void GatewayDb::SettleLeftBehind(std::vector<kv::IntentInWay> intents) {
  const auto settle = [](Router* router, std::vector<kv::IntentInWay> left) -> Task<void> {
    for (kv::IntentInWay& intent : left) (void)co_await router->Settle(std::move(intent));
  };
  background_.Spawn(context_.executor, settle(context_.router, std::move(intents)));
}

Task<KvResult<kv::Reply>> GatewayDb::AskRange(kv::Request request) {
  kv::BatchRequest batch;
  batch.txn = {.id = NewTxnId(), .read_ts = clock_->Now(), .label = "administration of ranges"};
  batch.txn.uncertainty_limit = batch.txn.read_ts;
  batch.requests.push_back(std::move(request));
  RoutedResponse routed = co_await context_.router->Send(batch);
  if (!routed.ok()) co_return ToError(routed.refusal());
  co_return std::move(routed.response.replies()[0]);
}

Task<KvResult<std::vector<kv::RangeInfo>>> GatewayDb::Ranges(kv::Span span) {
  std::vector<kv::RangeInfo> ranges;
  for (kv::Key next = span.start; ranges.empty() || next < span.end;) {
    CO_ASSIGN_OR_RETURN(kv::Reply reply, co_await AskRange(kv::DescribeRequest{next}));
    auto* described = std::get_if<kv::DescribeReply>(&reply);
    if (described == nullptr) co_return ReplyOfWrongKind();
    next = described->range.span.end;
    ranges.push_back(std::move(described->range));
  }
  context_.router->ranges().Learn(ranges);
  co_return ranges;
}

Task<KvResult<bool>> GatewayDb::SplitAt(kv::Key key) {
  CO_ASSIGN_OR_RETURN(const std::vector<kv::RangeInfo> now, co_await Ranges(kv::Span::Point(key)));
  // Else an id would be spent in vain.
  if (now[0].span.start == key) co_return true;
  // After a merge or a lease change, the range cannot tell whether the id was used, and refuses it.
  constexpr int kAttemptsMax = 5;
  for (int attempt = 1;; ++attempt) {
    CO_ASSIGN_OR_RETURN(const int64_t id, co_await AllocateIds(kv::kRangeIds.name, 1));
    kv::Request split = kv::SplitRequest{key, kv::RangeId(static_cast<uint64_t>(id) + 1)};
    const KvResult<kv::Reply> reply = co_await AskRange(std::move(split));
    if (reply.has_value()) co_return true;
    if (reply.error().kind != kv::ErrorKind::kRetry || attempt == kAttemptsMax) {
      co_return reply.error();
    }
  }
}

Task<KvResult<kv::ChangePage>> GatewayDb::Changes(kv::Span span, kv::Timestamp after,
                                                  kv::Timestamp upto) {
  CHECK(!after.empty());
  return ReadChanges(context_.router,
                     {.id = NewTxnId(),
                      .read_ts = upto,
                      .uncertainty_limit = kv::kHistorical,
                      .label = "change feed"},
                     std::move(span), after);
}

Task<KvResult<kv::ExportPage>> GatewayDb::Export(kv::Span span, kv::Timestamp after,
                                                 kv::Timestamp upto) {
  return ReadVersions(
      context_.router,
      {.id = NewTxnId(), .read_ts = upto, .uncertainty_limit = upto, .label = "backup"},
      std::move(span), after);
}

}  // namespace steno::txn
