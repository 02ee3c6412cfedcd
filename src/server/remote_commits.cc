#include "server/remote_commits.h"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

namespace steno::server {
namespace {

// Beyond a round trip. After it the gateway asks the leaseholder again, which is always safe.
constexpr int64_t kEntryPatienceNs = 50'000'000;
constexpr int64_t kLostNsMax = 30'000'000;
constexpr int64_t kOfferPauseNs = 1'000'000'000;

}  // namespace

bool RemoteCommits::AppliesTo(const kv::BatchRequest& request) const {
  if (request.requests.empty()) return false;
  const kv::Request& last = request.requests.back();
  return (std::holds_alternative<kv::CommitRequest>(last) ||
          std::holds_alternative<kv::StageRequest>(last)) &&
         context_.clock->MonotonicNs() >= paused_until_ns_;
}

void RemoteCommits::CountWait(int64_t waited_ns, int64_t round_trip_ns) {
  lost_ns_ = std::max<int64_t>(0, lost_ns_ + waited_ns - round_trip_ns);
  if (lost_ns_ <= kLostNsMax) return;
  lost_ns_ = 0;
  paused_until_ns_ = context_.clock->MonotonicNs() + kOfferPauseNs;
}

Task<std::optional<kv::BatchResponse>> RemoteCommits::Call(kv::NodeId to,
                                                           kv::BatchRequest request) {
  request.completes_quorum = context_.self;
  std::optional<kv::BatchResponse> response =
      co_await context_.messenger->Call(to, std::move(request));
  if (!response.has_value() || response->awaited.empty()) co_return response;
  Executor* const executor = co_await CurrentExecutor{};
  const int64_t began_ns = context_.clock->MonotonicNs();
  // The nearest node would understate what a gateway in another region saves.
  const int64_t round_trip_ns = 1000 * std::min(context_.distances->RoundTripToUs(to),
                                                cluster::ClockMonitor::kRoundTripMaxUs);
  const std::vector<kv::AwaitedEntry> entries = std::exchange(response->awaited, {});
  bool committed = true;
  for (size_t i = 0; committed && i < entries.size(); ++i) {
    const Promise<bool> known;
    context_.store->AwaitEntry(entries[i], known);
    std::optional<TimerId> timer;
    if (!known.is_set()) {
      timer = executor->PostAfter(kEntryPatienceNs + round_trip_ns, [known] { known.Set(false); });
    }
    committed = co_await known.GetFuture();
    if (timer.has_value()) executor->CancelTimer(*timer);
  }
  CountWait(context_.clock->MonotonicNs() - began_ns, round_trip_ns);
  if (committed) {
    ++completed_;
    co_return response;
  }
  const kv::Refusal unknown = kv::Ambiguous{"the gateway's replica lacks the log entry"};
  // The checks of a node batch have passed all the same.
  if (response->refusals.empty()) response->result = unknown;
  std::ranges::fill(response->refusals, unknown);
  co_return response;
}

}  // namespace steno::server
