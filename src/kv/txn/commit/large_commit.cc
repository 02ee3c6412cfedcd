// The commit of a transaction whose writes are in a file, so that there may be any number of them:
//
//   T, a moment ahead of all clocks ─► an intent for each span that it writes in
//     ─► a wait until this clock shows T ─► what it has read is proven up to T
//     ─► its writes, as versions at T, some at a time ─► the record, STAGED(T) ─► told
//
// No conflict refuses a write once the intents stand, so the long part is done once. The record
// comes last, and says that all of it is there; from then on everything is as with others. Whoever
// meets an intent before that asks this gateway whether the commit goes on (open_commits.h), and
// settles it where it does not. Others wait meanwhile who read at T or later in these spans, or
// write there.
//
// The exception is a row whose lock the transaction has released (brief_locks.h): its write is
// refused if another one has locked and read the row. Nobody can do that once the intents stand.
// The commit fails instead of waiting, because the holder may be waiting for those intents.
#include <algorithm>
#include <deque>
#include <utility>
#include <variant>

#include "kv/api/keys.h"
#include "kv/api/limits.h"
#include "kv/txn/commit/commit_floor.h"
#include "kv/txn/commit/open_commits.h"
#include "kv/txn/commit/ranged_commit.h"
#include "kv/txn/errors.h"
#include "kv/txn/txn_ids.h"

namespace steno::txn {
namespace {

using kv::Error;
using kv::KvResult;
using kv::Timestamp;

constexpr int kPartMovesMax = 100;
// How far ahead of this clock the first attempt is, beyond a round trip: the intents have to stand
// before others reach it. The lead doubles after each refusal.
constexpr int64_t kAheadUs = 50'000;
constexpr int64_t kLeadMaxUs = 800'000;
// How long it may take, and for each MiB.
constexpr int64_t kExpiryUs = 60'000'000;
constexpr int64_t kExpiryUsPerMib = 2'000'000;
// Requests with writes that are under way at a time.
constexpr size_t kChunksAtOnce = 4;

using MaybeError = std::optional<Error>;

// Cuts the writes into chunks. A range checks the locks of all rows of a chunk or of none, so a
// chunk also ends where the indexes with released locks begin or end.
class ChunkCutter {
 public:
  ChunkCutter(const Overflow* writes, const BriefLocks* released, size_t keys_max)
      : reader_(writes, {kv::Key(), kv::keys::kGlobalMax}),
        released_(*released),
        keys_max_(keys_max) {}

  // Fills the empty `chunk`. Returns whether more writes may follow.
  KvResult<bool> Next(std::vector<kv::Write>* chunk) {
    bool is_checked = false;
    for (size_t bytes = 0; bytes < kBulkChunkBytes && chunk->size() < keys_max_;) {
      if (!std::exchange(has_next_, false)) {
        next_ = {};
        const KvResult<bool> read = reader_.Next(&next_);
        if (!read.has_value() || !*read) return read;
      }
      const bool was_checked = std::exchange(is_checked, released_.MayInclude(next_.key));
      has_next_ = !chunk->empty() && is_checked != was_checked;
      if (has_next_) break;
      bytes += next_.key.size() + (next_.value.has_value() ? next_.value->size() : 0);
      chunk->push_back(std::move(next_));
    }
    return true;
  }

 private:
  Overflow::Reader reader_;
  const BriefLocks& released_;
  const size_t keys_max_;
  kv::Write next_;
  bool has_next_ = false;  // next_ was read, but belongs to the next chunk
};

// The writes move the leaseholders' clocks to `at`. If no wall clock showed that time yet, later
// commits would be above the uncertainty interval of a slow reader, and the leads would add up.
Task<void> SleepUntil(hlc::HybridClock* clock, Timestamp at) {
  const int64_t early_us = at.wall_us() - clock->Now().wall_us();
  if (early_us <= 0) co_return;
  co_await Sleep(clock->clock().TimerUsFor(early_us) * 1000);
}

Task<void> SendChunk(Router* router, kv::BatchRequest chunk, Promise<MaybeError> done) {
  const RoutedResponse routed = co_await router->Send(chunk);
  MaybeError error = routed.ok() ? std::nullopt : MaybeError(ToError(routed.refusal()));
  if (error.has_value() && error->kind == kv::ErrorKind::kLockNotAvailable) {
    error->kind = kv::ErrorKind::kRetry;
  }
  done.Set(std::move(error));
}

}  // namespace

Task<MaybeError> RangedCommit::StageSpans() {
  Timestamp at;
  int64_t lead_us = context_->round_trip_us() + kAheadUs;
  for (int moves = 0; moves <= kPartMovesMax;) {
    at = std::max(at, context_->commit_floor->Present().Plus(lead_us));
    kv::BatchRequest batch;
    batch.txn = batch_.txn;
    batch.txn.read_ts = batch.txn.uncertainty_limit = at;
    batch.txn.can_forward_read_ts = false;
    batch.requests.emplace_back(kv::StageSpansRequest{owner_, writes_.spans});
    const RoutedResponse routed = co_await context_->router->Send(batch);
    if (routed.ok()) {
      co_await SleepUntil(context_->clock, at);
      if (const auto refusal = co_await Validate(at)) co_return ToError(*refusal);
      co_return std::nullopt;
    }
    // Other ranges may have accepted their spans, so this transaction id is spent.
    if (const auto* refused = std::get_if<kv::CannotSplit>(&routed.refusal())) {
      co_return Error{.kind = kv::ErrorKind::kRetry,
                      .message = "a leaseholder refused a large commit: " + refused->reason};
    }
    // The checks of the commit in the way may be waiting for our spans in other ranges. They pass
    // once those are staged at a later time.
    const auto* const in_way = std::get_if<kv::IntentInWay>(&routed.refusal());
    if (in_way != nullptr && !in_way->yield) continue;
    const auto* const no_place = std::get_if<kv::NoPlace>(&routed.refusal());
    if (no_place == nullptr) co_return ToError(routed.refusal());
    ++moves;
    at = no_place->floor;
    lead_us = std::min(2 * lead_us, kLeadMaxUs);
  }
  co_return TooManyMoves();
}

Task<MaybeError> RangedCommit::Fill(const Overflow* writes, const BriefLocks* released,
                                    const std::atomic<bool>* given_up) {
  ChunkCutter chunks(writes, released, context_->thresholds.chunk_keys);
  std::deque<Future<MaybeError>> under_way;
  MaybeError failed;
  size_t at_once = kChunksAtOnce;
  for (bool more = true; more || !under_way.empty();) {
    if (*given_up && !failed.has_value()) {
      failed = Error{.kind = kv::ErrorKind::kCancelled, .message = "interrupted"};
      more = false;
      continue;
    }
    if (!more || under_way.size() >= at_once) {
      MaybeError error = co_await std::move(under_way.front());
      under_way.pop_front();
      if (error.has_value() && !failed.has_value()) failed = std::move(error);
      more = more && !failed.has_value();
      continue;
    }
    kv::BulkWriteRequest chunk{.writes = {}, .staged = true};
    const KvResult<bool> next = chunks.Next(&chunk.writes);
    if (!next.has_value()) failed = next.error();
    more = next.has_value() && *next;
    if (chunk.writes.empty()) continue;
    // TxnState::BeginCommit has paid for the copies of one such key.
    at_once = std::ssize(chunk.writes.back().key) > kBulkChunkBytes ? 1 : kChunksAtOnce;
    kv::BatchRequest batch;
    batch.txn = batch_.txn;
    batch.txn.read_ts = batch.txn.uncertainty_limit = ts_;
    if (released->MayInclude(chunk.writes[0].key)) batch.locks_rows = kv::LockStrength::kExclusive;
    batch.requests.emplace_back(std::move(chunk));
    Promise<MaybeError> done;
    under_way.push_back(done.GetFuture());
    context_->background->Start(co_await CurrentExecutor{},
                                SendChunk(context_->router, std::move(batch), std::move(done)));
  }
  co_return failed;
}

Task<RangedCommit::Outcome> RangedCommit::RunLarge(const Overflow* writes,
                                                   const BriefLocks* released,
                                                   const std::atomic<bool>* given_up,
                                                   kv::CommitStep last_step) {
  const OpenCommits::Mark under_way(context_->open_commits, batch_.txn.id);
  writes_.spans = writes->Spans();
  writes_.keys = writes_.spans.size();
  const int64_t expiry_us = kExpiryUs + (writes->bytes() >> 20) * kExpiryUsPerMib;
  owner_.began = kLargeBegan;
  owner_.expires_at = context_->clock->Now().Plus(expiry_us);
  AnchorChoice anchor(context_);
  for (const kv::Span& span : writes_.spans) anchor.Offer(span.start);
  SetAnchor(anchor);
  MaybeError error = co_await StageSpans();
  if (!error.has_value()) error = co_await Fill(writes, released, given_up);
  if (!error.has_value() && last_step != nullptr) {
    if (const KvResult<bool> done = co_await last_step(); !done.has_value()) error = done.error();
  }
  if (error.has_value()) co_return co_await GiveUp(*std::move(error));
  co_return co_await StageRecordLast();
}

}  // namespace steno::txn
