#include "kv/txn/read/refresh_with_lock.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <variant>
#include <vector>

namespace steno::txn {
namespace {

// Most locks meet no newer version, and their refreshes are encoded in vain. So only the first few
// take them along, until the transaction has met one.
constexpr int kFirstLocksWithRefresh = 3;
constexpr size_t kReadsWithLockMax = 128;

}  // namespace

void RefreshWithLock::AddTo(kv::BatchRequest* batch, const ReadView& view) {
  if (!batch->txn.can_pass_newer || batch->txn.background || has_too_many_reads_) return;
  if (!has_passed_newer_ && locking_reads_ == kFirstLocksWithRefresh) return;
  if (txn_.bulk().has_own()) return;
  Router* const router = txn_.context()->router;
  const kv::NodeId node = router->NodeBatchTarget(batch);
  if (!node.valid()) return;
  if (!has_passed_newer_) ++locking_reads_;
  kv::RefreshRequest reads = view.ToRefresh();
  has_too_many_reads_ = reads.spans.size() + reads.column_reads.size() > kReadsWithLockMax;
  if (has_too_many_reads_ || deferred_.WouldDefer(reads)) return;
  local_ = {.spans = {}, .from = reads.from};
  // As it would be routed after a move.
  kv::BatchRequest refresh{.txn = batch->txn};
  refresh.txn.read_ts = reads.from.Next();
  refresh.requests.emplace_back(std::move(reads));
  std::vector<kv::RangeRefresh> sent;
  for (BatchPart& part : router->ranges().SplitBatch(refresh)) {
    const kv::NodeId target = router->NodeBatchTarget(&part.batch);
    auto& own = std::get<kv::RefreshRequest>(part.batch.requests[0]);
    if (target == node) {
      sent.push_back({part.batch.range, std::move(own)});
    } else if (target.valid()) {
      return;  // that node takes a round trip anyway
    } else {
      std::ranges::move(own.spans, std::back_inserter(local_.spans));
      std::ranges::move(own.column_reads, std::back_inserter(local_.column_reads));
    }
  }
  batch->refreshes = std::move(sent);
}

bool RefreshWithLock::TakeAnswer(const kv::BatchRequest& batch, kv::BatchResponse* response) {
  if (!batch.txn.can_pass_newer || response->read_ts <= batch.txn.read_ts) return false;
  has_passed_newer_ = true;
  std::vector<kv::Reply>& replies = response->replies();
  if (batch.refreshes.empty() || replies.size() != batch.requests.size() + 1) return false;
  replies.pop_back();
  return true;
}

Task<void> RefreshWithLock::Move(ReadViewPtr view, kv::Timestamp ts) {
  if (!local_.spans.empty() || !local_.column_reads.empty()) {
    // The ordinary refresh meets a failure again, and reports it.
    const kv::KvResult<bool> same = co_await views_.Refresh(std::move(local_), ts, &view->time);
    if (!same.has_value()) co_return;
  }
  view->time.MoveTo(ts);
}

}  // namespace steno::txn
