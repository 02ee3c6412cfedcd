#include "kv/txn/read/deferred_refresh.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace steno::txn {
namespace {

// In a larger transaction one round trip hardly counts.
constexpr size_t kDeferredRowsMax = 64;

}  // namespace

bool DeferredRefresh::MayDefer() const {
  // A rollback to a savepoint would release the locks.
  return allowed_ && !txn_.is_weak() && !locks_.has_marks();
}

std::optional<std::vector<kv::Guard>> DeferredRefresh::Defer(kv::RefreshRequest* reads) const {
  const auto is_local = [context = txn_.context()](const kv::Key& key) {
    return context->router->ranges().FindServedBy(context->node, key).has_value();
  };
  if (!std::ranges::all_of(reads->column_reads, is_local, &kv::ColumnRead::key))
    return std::nullopt;
  std::vector<kv::Guard> rows = rows_;
  std::vector<kv::Span> local;
  for (const kv::Span& span : reads->spans) {
    if (is_local(span.start)) {
      local.push_back(span);
      continue;
    }
    std::optional<kv::Guard> row = locks_.rows().GuardOf(span.start);
    if (!span.point() || !row.has_value() || txn_.writes().Find(span.start) == nullptr)
      return std::nullopt;
    // The first version counts: another one would mean that the lock was lost.
    if (std::ranges::count(rows, span.start, &kv::Guard::key) == 0) rows.push_back(*std::move(row));
    if (rows.size() > kDeferredRowsMax) return std::nullopt;
  }
  reads->spans = std::move(local);
  return rows;
}

Task<kv::KvResult<bool>> DeferredRefresh::MoveTo(ReadViewPtr view, kv::Timestamp ts) {
  if (!MayDefer() || ts <= view->time.read_ts()) co_return co_await views_.MoveTo(view, ts);
  kv::RefreshRequest reads = view->ToRefresh();
  std::optional<std::vector<kv::Guard>> rows = Defer(&reads);
  if (!rows.has_value()) co_return co_await views_.MoveTo(view, ts);
  rows_ = *std::move(rows);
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
