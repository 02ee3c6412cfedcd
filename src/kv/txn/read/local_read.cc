// TryGet: reads that this node's own replica answers at once (kv/api/local_reads.h). Fetch: those
// that another one answers, in one request.
#include "kv/txn/read/local_read.h"

#include <utility>
#include <variant>

#include "kv/api/local_reads.h"
#include "kv/api/request_info.h"
#include "kv/txn/db.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {

std::optional<RangeCache::ServedRange> FindLocal(const TxnContext& context, kv::KeyView key,
                                                 const ReadTime* time) {
  RangeCache& ranges = context.router->ranges();
  if (const auto here = ranges.FindServedBy(context.node, key)) return here;
  const auto there = ranges.FindServedApart(context.node, key);
  if (!there.has_value()) return std::nullopt;
  // See Router::FollowerFor.
  const bool has_clock = time == nullptr || time->HasObserved(there->first.range);
  const kv::Borrowed needed = has_clock ? kv::Borrowed::kIndex : kv::Borrowed::kRange;
  if (context.local->Borrows(there->first.range, key, /*is_first=*/true) < needed)
    return std::nullopt;
  return there->first;
}

bool HasLocalReads(const PublishedGoals* goals, const kv::BatchRequest& batch) {
  if (goals == nullptr || goals->empty() || batch.requests.empty()) return false;
  kv::LocalReadMode mode = kv::LocalReadMode::kUnset;
  kv::VisitSpans(batch.requests[0],
                 [&](kv::KeyView start, kv::KeyView) { mode = goals->LocalReadsOf(start); });
  return mode == kv::LocalReadMode::kStale || mode == kv::LocalReadMode::kFresh;
}

std::optional<bool> GatewayDb::TryGet(kv::KeyView key, std::span<const kv::Guard> guards,
                                      std::string* value) {
  if (context_.local == nullptr) return std::nullopt;
  const auto here = FindLocal(context_, key, nullptr);
  if (!here.has_value()) return std::nullopt;
  kv::LocalRead read{.range = here->range, .key = key, .guards = guards};
  std::vector<kv::Guard> asked;
  if (!here->is_only && !guards.empty()) {
    KnownGuards known;
    asked.assign(guards.begin(), guards.end());
    context_.guard_holds->Take(clock_->Now(), &asked, &known);
    read.guards = asked;
    // It is served a moment later than that.
    if (!known.empty()) read.until = known.until().Plus(-clock_->offset_bound_us());
  }
  kv::LocalValue found{.bytes = value};
  if (!context_.local->TryRead(read, &found)) return std::nullopt;
  // A transaction can wait for the clocks.
  if (!commit_wait_.HasPassed(found.version)) return std::nullopt;
  return found.found;
}

Task<std::optional<bool>> GatewayDb::Fetch(kv::KeyView key, std::span<const kv::Guard> guards,
                                           std::string* value) {
  const auto there = context_.router->ranges().FindServedApart(node_, key);
  if (!there.has_value()) co_return std::nullopt;
  const auto& [range, node] = *there;
  // An ordinary request gets it from this node's replica, and fills its cache for TryGet.
  if (context_.local != nullptr &&
      context_.local->Borrows(range.range, key, /*is_first=*/true) == kv::Borrowed::kRange) {
    co_return std::nullopt;
  }
  // The range moves it up to its own time where something is newer.
  const kv::Timestamp now = clock_->Now();
  kv::BatchRequest batch;
  batch.range = range.range;
  batch.txn = {.id = kNoTxn,
               .read_ts = now,
               .uncertainty_limit = now.Plus(clock_->offset_bound_us()),
               .can_forward_read_ts = true};
  batch.guards.assign(guards.begin(), guards.end());
  KnownGuards known;
  if (!range.is_only) {
    context_.guard_holds->Take(now, &batch.guards, &known);
    if (!batch.guards.empty()) co_return std::nullopt;
  }
  batch.requests.emplace_back(kv::GetRequest{.key = kv::Key(key)});
  std::optional<kv::BatchResponse> response =
      co_await context_.router->AskOnce(node, std::move(batch));
  if (!response.has_value() || !response->ok()) co_return std::nullopt;
  if (!known.empty() && response->read_ts > known.until().Plus(-clock_->offset_bound_us())) {
    co_return std::nullopt;
  }
  auto* const get = std::get_if<kv::GetReply>(&response->replies()[0]);
  if (get == nullptr) co_return std::nullopt;
  if (!commit_wait_.HasPassed(get->version)) co_await commit_wait_.Await(get->version);
  if (get->value.has_value()) *value = *std::move(get->value);
  co_return get->value.has_value();
}

}  // namespace steno::txn
