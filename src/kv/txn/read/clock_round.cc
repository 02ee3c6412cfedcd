#include "kv/txn/read/clock_round.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

using kv::Span;
using kv::Timestamp;

// Ranges that are asked at once.
constexpr size_t kAskedMax = 256;
constexpr int64_t kPatienceNs = 500'000'000;

// What ranges have told so far, each on its own: who is silent keeps no other's answer back.
class Round {
 public:
  explicit Round(size_t asked) : missing_(asked) {}

  void Take(const RoutedResponse& told) {
    absl::MutexLock lock(&mu_);
    clocks_.insert(clocks_.end(), told.clocks.begin(), told.clocks.end());
    if (--missing_ == 0) done_.Set(true);
  }
  void EndWaiting() { done_.Set(false); }
  Future<bool> done() const { return done_.GetFuture(); }
  std::vector<std::pair<kv::RangeId, Timestamp>> clocks() const {
    absl::MutexLock lock(&mu_);
    return clocks_;
  }

 private:
  const Promise<bool> done_;
  mutable absl::Mutex mu_;
  size_t missing_ ABSL_GUARDED_BY(mu_);
  std::vector<std::pair<kv::RangeId, Timestamp>> clocks_ ABSL_GUARDED_BY(mu_);
};

Task<void> Ask(Router* router, kv::BatchRequest ask, std::shared_ptr<Round> round) {
  round->Take(co_await router->Send(ask));
}

kv::BatchRequest Refresh(kv::TxnMeta txn, std::vector<Span> spans, Timestamp from, Timestamp to) {
  txn.read_ts = txn.uncertainty_limit = to;
  txn.can_forward_read_ts = false;
  kv::BatchRequest batch;
  batch.txn = std::move(txn);
  batch.requests.emplace_back(kv::RefreshRequest{.spans = std::move(spans), .from = from});
  return batch;
}

// A key in each range that has not told its clock.
std::vector<kv::Key> Untold(RangeCache* ranges, const kv::TxnMeta& txn, const ReadTime& time) {
  const Timestamp widest = time.uncertainty_limit(kv::RangeId());
  const kv::BatchRequest all =
      Refresh(txn, {{kv::keys::kGlobalMin, kv::keys::kGlobalMax}}, txn.read_ts, txn.read_ts);
  std::vector<kv::Key> keys;
  for (const BatchPart& part : ranges->SplitBatch(all)) {
    const std::optional<kv::RangeId> range = ranges->WholeRange(part.batch);
    if (!range.has_value() || time.uncertainty_limit(*range) < widest) continue;
    if (!ranges->Find(*range).leaseholder.valid()) continue;
    const auto& piece = std::get<kv::RefreshRequest>(part.batch.requests[0]);
    // Not the first key itself, which may be a row that others write.
    keys.push_back(piece.spans[0].start + '\0');
  }
  return keys;
}

// Sends one request for each list of keys, and moves the view above the clocks in the answers.
Task<bool> AskClocksAndMove(const TxnContext* context, kv::TxnMeta txn, ReadView* view,
                            std::vector<std::vector<Span>> asks) {
  const Timestamp from = view->time.read_ts();
  // Nothing changes within one moment: the answers are for the clocks.
  const auto round = std::make_shared<Round>(asks.size());
  Executor* const executor = co_await CurrentExecutor{};
  for (std::vector<Span>& keys : asks) {
    kv::BatchRequest ask = Refresh(txn, std::move(keys), from, from);
    context->background->Start(executor, Ask(context->router, std::move(ask), round));
  }
  const TimerId timer = executor->PostAfter(kPatienceNs, [round] { round->EndWaiting(); });
  (void)co_await round->done();
  executor->CancelTimer(timer);
  Timestamp to = from;
  for (const auto& [range, clock] : round->clocks()) {
    if (clock.empty()) continue;
    view->time.Observe(range, clock);
    to = std::max(to, view->time.uncertainty_limit(range));
  }
  if (to == from) co_return false;
  kv::RefreshRequest reads{.spans = view->ReadSpans(), .from = from};
  if (view->has_reads() && !context->guard_holds->DropHeld(&reads, to)) {
    const kv::BatchRequest same = Refresh(std::move(txn), std::move(reads.spans), from, to);
    const RoutedResponse response = co_await context->router->Send(same);
    if (!response.ok()) co_return false;
  }
  view->time.MoveTo(to);
  co_return true;
}

// Cuts the spans where ranges are believed to end. Returns nothing if there are too many pieces.
std::vector<Span> PiecesInRanges(RangeCache* ranges, const std::vector<Span>& spans) {
  constexpr size_t kPiecesMax = 64;
  std::vector<Span> pieces;
  for (const Span& span : spans) {
    for (Span& piece : ranges->Cut(span, kPiecesMax + 1)) pieces.push_back(std::move(piece));
    if (pieces.size() > kPiecesMax) return {};
  }
  return pieces;
}

// Keys near both ends of the piece, so that a split that the gateway has missed shows.
std::vector<Span> KeysAtEnds(const Span& piece) {
  constexpr size_t kPadding = 16;
  std::vector<Span> keys = {Span::Point(piece.start + '\0')};
  kv::Key last = piece.end;
  const auto byte = static_cast<uint8_t>(last.back());
  last.pop_back();
  if (byte > 0) last.append(1, static_cast<char>(byte - 1)).append(kPadding, '\xff');
  if (last > keys[0].start) keys.push_back(Span::Point(std::move(last)));
  return keys;
}

}  // namespace

Task<bool> MoveAboveClocks(const TxnContext* context, kv::TxnMeta txn, ReadView* view, kv::Key near,
                           const PublishedGoals* homes) {
  const bool is_certain = view->time.uncertainty_limit(kv::RangeId()) <= view->time.read_ts();
  if (is_certain || view->asked_clocks) co_return false;
  const bool is_at_home = homes != nullptr && homes->IsAtHome(near);
  if (std::exchange(is_at_home ? view->asked_at_home : view->asked_clocks, true)) co_return false;
  std::vector<kv::Key> keys = Untold(&context->router->ranges(), txn, view->time);
  if (is_at_home)
    std::erase_if(keys, [homes](const kv::Key& key) { return !homes->IsAtHome(key); });
  if (keys.empty()) co_return false;
  // The range of `near` begins before it.
  auto first = std::ranges::upper_bound(keys, near);
  if (first != keys.begin()) --first;
  std::ranges::rotate(keys, first);
  std::vector<std::vector<Span>> asks(std::min(keys.size(), kAskedMax));
  for (size_t i = 0; i < asks.size(); ++i) asks[i].push_back(Span::Point(std::move(keys[i])));
  co_return co_await AskClocksAndMove(context, std::move(txn), view, std::move(asks));
}

bool AreAtHomeAmongRegions(const TxnContext& context, std::span<const Span> spans) {
  constexpr int64_t kNearUs = 5'000;
  if (spans.empty() || context.goals == nullptr || context.goals->empty()) return false;
  const auto is_at_home = [&](const Span& span) { return context.goals->IsAtHome(span.start); };
  return std::ranges::all_of(spans, is_at_home) && context.round_trip_us != nullptr &&
         context.round_trip_us() > kNearUs;
}

Task<bool> MoveAboveClocksIn(const TxnContext* context, kv::TxnMeta txn, ReadView* view,
                             std::vector<Span> spans) {
  RangeCache& ranges = context->router->ranges();
  std::vector<std::vector<Span>> asks;
  for (const Span& piece : PiecesInRanges(&ranges, spans)) asks.push_back(KeysAtEnds(piece));
  if (asks.empty()) co_return false;
  (void)co_await AskClocksAndMove(context, std::move(txn), view, std::move(asks));
  // The answers may have told of more ranges.
  const std::vector<Span> pieces = PiecesInRanges(&ranges, spans);
  const auto is_certain = [&](const Span& piece) {
    return view->time.uncertainty_limit(ranges.RangeOf(piece.start)) <= view->time.read_ts();
  };
  if (pieces.empty() || !std::ranges::all_of(pieces, is_certain)) co_return false;
  view->asked_at_home = true;
  co_return true;
}

}  // namespace steno::txn
