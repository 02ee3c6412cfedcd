// How a transaction queues behind others before a contended read (ADR 20).
#include <algorithm>
#include <utility>
#include <variant>

#include "kv/api/cluster_features.h"
#include "kv/txn/coordinator.h"

namespace steno::txn {
namespace {

// Enough for a short transaction of an application, and little for those that wait behind one that
// has gone idle.
constexpr int64_t kReservationHoldUs = 250'000;
constexpr int64_t kRoundTripsHeld = 8;
constexpr int64_t kHoldsWaitedMax = 4;

}  // namespace

void Coordinator::NameStatement(uint64_t fingerprint, int64_t patience_us) {
  const bool may_reserve =
      !is_weak() && !options_.read_only && context_->features->Has(kv::Feature::kReservations);
  sites_.BeginStatement(may_reserve ? fingerprint : 0, patience_us);
}

// Ignores all failures: the read that follows meets them again, or does not need what has failed.
Task<void> Coordinator::Reserve(std::vector<kv::Span> spans) {
  const ReadViewPtr view = view_;
  if (view->is_fixed || !sites_.TakeReservation(spans)) co_return;
  std::vector<kv::Key> starts;
  starts.reserve(spans.size());
  for (const kv::Span& span : spans) starts.push_back(span.start);
  // Whatever releases the transaction's locks then reaches these ranges too.
  MayLock(starts);
  const int64_t hold_us = kReservationHoldUs + kRoundTripsHeld * context_->round_trip_us();
  const int64_t patience_us = std::min(sites_.patience_us(), kHoldsWaitedMax * hold_us);
  kv::BatchRequest batch;
  batch.txn = Meta();
  batch.txn.background = false;
  batch.requests.emplace_back(kv::ReserveRequest{std::move(spans), patience_us, hold_us});
  const Clock& clock = context_->clock->clock();
  const int64_t sent_ns = clock.MonotonicNs();
  RoutedResponse routed = co_await context_->router->Send(batch);
  CountCosts(routed, sent_ns, /*locks=*/true);
  if (GivenUp(starts) || !routed.ok()) co_return;
  const auto* const writes = std::get_if<kv::CountReply>(routed.response.replies().data());
  sites_.NoteWait(starts[0], (clock.MonotonicNs() - sent_ns) / 1000,
                  writes != nullptr && writes->count > 0);

  // The read has to see what the previous holder has written.
  kv::Timestamp to;
  for (const auto& [range, observed] : routed.clocks) to = std::max(to, observed);
  if (to <= view->time.read_ts()) co_return;
  kv::RefreshRequest reads = view->ToRefresh();
  // Otherwise a schema change would fail the transaction after it has moved.
  if (known_guards_.until() < to) reads.held.keys = KnownGuards(known_guards_).TakeAll();
  if (view->has_reads() || !reads.held.keys.empty()) {
    const kv::KvResult<bool> same = co_await Refresh(std::move(reads), to, &view->time);
    if (!same.has_value()) co_return;
  }
  view->time.MoveTo(to);
}

}  // namespace steno::txn
