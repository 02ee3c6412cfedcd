#include "kv/txn/read/prefetched_scans.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

namespace steno::txn {
namespace {

bool IsSameScan(const kv::Request& sent, const kv::Request& wanted) {
  const auto& a = std::get<kv::ScanRequest>(sent);
  const auto* b = std::get_if<kv::ScanRequest>(&wanted);
  return b != nullptr && std::tie(a.span, a.reverse, a.max_rows, a.max_bytes) ==
                             std::tie(b->span, b->reverse, b->max_rows, b->max_bytes);
}

}  // namespace

void PrefetchedScans::Start(Router* router, Executor* executor, TaskScope* background,
                            const ReadView& view, kv::BatchRequest batch) {
  if (scans_.size() == kScansMax) scans_.erase(scans_.begin());
  batch.txn.can_forward_read_ts = false;
  const Promise<RoutedResponse> response;
  scans_.push_back({&view, batch, response.GetFuture()});
  background->Spawn(executor, SendPrefetch(router, std::move(batch), view.time, response));
}

Task<RoutedResponse> PrefetchedScans::Send(Router* router, const ReadView& view,
                                           const kv::BatchRequest& batch,
                                           TxnReservations* reservations) {
  const auto scan = std::ranges::find_if(scans_, [&](const Scan& sent) {
    return sent.view == &view && sent.batch.txn.read_ts == batch.txn.read_ts &&
           batch.guards.empty() && sent.batch.program == batch.program &&
           std::ranges::equal(sent.batch.requests, batch.requests, IsSameScan);
  });
  if (scan == scans_.end()) return expected_.Send(router, batch, &view.time, reservations);
  Future<RoutedResponse> response = std::move(scan->response);
  scans_.erase(scan);
  return AwaitPrefetch(std::move(response), router, &batch, &view.time);
}

void PrefetchedScans::Drop(const kv::Span& span) {
  expected_.Clear();
  std::erase_if(scans_, [&span](const Scan& scan) {
    return std::ranges::any_of(scan.batch.requests, [&span](const kv::Request& request) {
      return std::get<kv::ScanRequest>(request).span.Overlaps(span);
    });
  });
}

}  // namespace steno::txn
