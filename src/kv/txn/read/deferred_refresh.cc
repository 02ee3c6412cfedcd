#include "kv/txn/read/deferred_refresh.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "kv/api/cluster_features.h"

namespace steno::txn {
namespace {

// In a larger transaction one round trip hardly counts.
constexpr size_t kDeferredRowsMax = 64;

}  // namespace

bool DeferredRefresh::Defer(kv::RefreshRequest* reads) {
  const auto is_local = [context = txn_.context()](const kv::Key& key) {
    return context->router->ranges().FindServedBy(context->node, key).has_value();
  };
  if (!std::ranges::all_of(reads->column_reads, is_local, &kv::ColumnRead::key)) return false;
  std::vector<kv::Guard> rows = rows_;
  std::vector<kv::Span> local;
  for (const kv::Span& span : reads->spans) {
    if (is_local(span.start)) {
      local.push_back(span);
      continue;
    }
    std::optional<kv::Guard> row = locks_.rows().GuardOf(span.start);
    if (!span.point() || !row.has_value() || txn_.writes().Find(span.start) == nullptr)
      return false;
    // The first version counts: another one would mean that the lock was lost.
    if (std::ranges::count(rows, span.start, &kv::Guard::key) == 0) rows.push_back(*std::move(row));
    if (rows.size() > kDeferredRowsMax) return false;
  }
  rows_ = std::move(rows);
  reads->spans = std::move(local);
  return true;
}

Task<kv::KvResult<bool>> DeferredRefresh::MoveTo(ReadViewPtr view, kv::Timestamp ts) {
  // A rollback to a savepoint would release the locks.
  const bool may_defer = allowed_ && ts > view->time.read_ts() && !txn_.is_weak() &&
                         !locks_.has_marks() &&
                         txn_.context()->features->Has(kv::Feature::kShortCommits);
  kv::RefreshRequest reads;
  if (may_defer) reads = view->ToRefresh();
  if (!may_defer || !Defer(&reads)) co_return co_await views_.MoveTo(view, ts);
  if (!reads.spans.empty() || !reads.column_reads.empty()) {
    const kv::KvResult<bool> same = co_await views_.Refresh(std::move(reads), ts, &view->time);
    if (!same.has_value()) co_return txn_.Fail(same.error());
  }
  view->time.MoveTo(ts);
  co_return true;
}

Task<kv::KvResult<bool>> DeferredRefresh::Run() {
  const kv::Timestamp at = views_.current()->time.read_ts();
  kv::RefreshRequest rows{.spans = {}, .from = at, .held = {.keys = rows_}};
  const kv::KvResult<bool> same = co_await views_.Refresh(std::move(rows), at);
  if (!same.has_value()) co_return txn_.Fail(same.error());
  rows_.clear();
  co_return true;
}

}  // namespace steno::txn
