// Recovery: settling a transaction that has left intents behind, by whoever meets one of them.
//
//   no record ─► ABORTED, so that a stage request that comes late finds an end
//   STAGED(T) ─► do all of its intents stand at T? ─ yes ─► COMMITTED(T)
//                (those that are missing cannot      no ──► ABORTED
//                come to stand there any more)
//   STAGED(T), written after its intents ─► COMMITTED(T)
//   final     ─► its intents become versions, or go
//
// Each step holds whatever the transaction's own gateway does meanwhile: the record changes only if
// it is still staged at the time that was looked at.
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "kv/txn/commit/ranged_commit.h"
#include "kv/txn/router.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {
namespace {

using kv::RecordAction;
using kv::RecordReply;
using kv::RecordState;

constexpr int64_t kOthersPauseUs = 10'000;
constexpr int64_t kLargePauseUs = 100'000;

bool IsLarge(const kv::IntentInWay& intent) {
  return intent.owner.began == kLargeBegan;
}

// What the transaction may have written there, where nothing else is known of it. An intent of a
// large one is for a span, which ends with its index and with its range at the latest. All of that
// is named: what is removed must not be written meanwhile, and goes on behind the intent's key.
std::vector<kv::Span> SpansOf(const kv::IntentInWay& intent, RangeCache* ranges) {
  if (!IsLarge(intent) || !intent.key.starts_with(kv::keys::kTablePrefix)) {
    return {kv::Span::Point(intent.key)};
  }
  kv::BatchRequest rest;
  rest.requests.emplace_back(kv::ResolveRequest{
      .spans = {kv::Span{intent.key, PrefixEnd(kv::keys::IndexPrefixOf(intent.key))}}});
  const std::vector<BatchPart> parts = ranges->SplitBatch(rest);
  return std::get<kv::ResolveRequest>(parts[0].batch.requests[0]).spans;
}

}  // namespace

// Nothing where the range refused, or could not be reached.
Task<std::optional<kv::Reply>> Router::Ask(const kv::TxnId& txn, kv::Timestamp at,
                                           kv::Request request) {
  kv::BatchRequest batch;
  batch.txn = {.id = txn, .read_ts = at, .uncertainty_limit = at, .label = "recovery"};
  batch.requests.push_back(std::move(request));
  RoutedResponse routed = co_await Send(batch);
  if (!routed.ok() || routed.response.replies().empty()) co_return std::nullopt;
  co_return std::move(routed.response.replies()[0]);
}

Task<std::optional<RecordReply>> Router::SettleRecord(const kv::IntentInWay& intent) {
  std::optional<kv::Reply> reply = co_await Ask(
      intent.txn, intent.ts, kv::RecordRequest{intent.owner, RecordAction::kAbortIfNone});
  if (!reply.has_value()) co_return std::nullopt;
  const auto* record = std::get_if<RecordReply>(&*reply);
  if (record == nullptr || record->state != RecordState::kStaged) {
    co_return record == nullptr ? std::nullopt : std::optional(*record);
  }
  const RecordReply staged = *record;
  bool all = IsDecided(staged.writes);
  if (!all) {
    reply = co_await Ask(intent.txn, staged.ts, kv::ProbeRequest{staged.writes.spans});
    const auto* standing = reply.has_value() ? std::get_if<kv::CountReply>(&*reply) : nullptr;
    if (standing == nullptr) co_return std::nullopt;
    all = standing->count >= staged.writes.keys;
  }
  reply = co_await Ask(
      intent.txn, staged.ts,
      kv::RecordRequest{intent.owner, all ? RecordAction::kCommit : RecordAction::kAbortAt,
                        staged.writes.spans});
  record = reply.has_value() ? std::get_if<RecordReply>(&*reply) : nullptr;
  // Staged anew: its gateway lives.
  if (record == nullptr || record->state == RecordState::kStaged) co_return std::nullopt;
  co_return *record;
}

Task<bool> Router::Settle(kv::IntentInWay intent) {
  Blocker blocker;
  co_return co_await SettleOrWait(std::move(intent), &blocker);
}

Task<bool> Router::SettleOrWait(kv::IntentInWay intent, Blocker* blocker) {
  const int64_t now_ns = options_.clock->MonotonicNs();
  if (blocker->txn != intent.txn) *blocker = {.txn = intent.txn, .since_ns = now_ns};
  const auto mine = std::make_shared<Settlement>();
  {
    absl::MutexLock lock(&mu_);
    const std::shared_ptr<const Settlement> last = std::exchange(blocker->awaited, nullptr);
    if (last != nullptr && last->has_value()) {
      if (!**last) co_return false;
      blocker->since_ns = now_ns;
    }
    const auto [running, is_mine] = settling_.emplace(intent.txn, mine);
    if (!is_mine) blocker->awaited = running->second;
  }
  if (blocker->awaited != nullptr) {
    co_await Sleep(PauseNs(IsLarge(intent) ? kLargePauseUs : kOthersPauseUs));
    co_return true;
  }
  std::optional<RecordReply> record;
  bool settled = false;
  if (IsLarge(intent) && options_.clock->WallUs() <= intent.owner.expires_at.wall_us()) {
    // It stages its record last, and cannot once it has expired.
    const std::optional<kv::WantsReply> gateway = co_await AskGateway(intent.txn);
    settled = gateway.has_value() && gateway->commits;
  }
  if (settled) {
    co_await Sleep(PauseNs(kLargePauseUs));
  } else {
    record = co_await SettleRecord(intent);
  }
  if (record.has_value() && IsDecided(record->writes)) {
    // The caller must not wait for a range with fewer replicas, which may be lost.
    const bool committed = record->state == RecordState::kCommitted;
    settled = co_await Resolve(intent.txn, record->ts, SpansOf(intent, options_.ranges), committed);
    tasks_->Start(co_await CurrentExecutor{}, ResolveAllBehind(intent, *std::move(record)));
  } else if (record.has_value()) {
    settled = co_await ResolveAll(intent, *std::move(record));
  }
  if (settled) *blocker = {};
  absl::MutexLock lock(&mu_);
  *mine = settled;
  settling_.erase(intent.txn);
  co_return settled;
}

Task<bool> Router::ResolveAll(kv::IntentInWay intent, RecordReply record) {
  std::vector<kv::Span> spans = std::move(record.writes.spans);
  // Who aborts it for want of a record knows this one alone.
  if (spans.empty()) spans = SpansOf(intent, options_.ranges);
  const bool committed = record.state == RecordState::kCommitted;
  const bool resolved =
      co_await Resolve(intent.txn, committed ? record.ts : intent.ts, std::move(spans), committed);
  if (resolved && committed) {
    (void)co_await Ask(intent.txn, intent.ts,
                       kv::RecordRequest{intent.owner, RecordAction::kForget});
  }
  co_return resolved;
}

// If it fails, the record stays, and its range has it settled again later.
Task<void> Router::ResolveAllBehind(kv::IntentInWay intent, RecordReply record) {
  (void)co_await ResolveAll(std::move(intent), std::move(record));
}

Task<bool> Router::Resolve(const kv::TxnId& txn, kv::Timestamp at, std::vector<kv::Span> spans,
                           bool commit) {
  for (;;) {
    const std::optional<kv::Reply> reply =
        co_await Ask(txn, at, kv::ResolveRequest{.spans = spans, .commit = commit});
    const auto* left = reply.has_value() ? std::get_if<kv::CountReply>(&*reply) : nullptr;
    if (left == nullptr) co_return false;
    if (left->count == 0) co_return true;
  }
}

}  // namespace steno::txn
