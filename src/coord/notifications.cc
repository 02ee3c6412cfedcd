#include "coord/notifications.h"

#include <algorithm>
#include <utility>

#include "base/status_macros.h"

namespace steno::coord {
namespace {

constexpr int64_t kWaitNs = 5'000'000'000;
constexpr int64_t kBackoffNs = 50'000'000;

}  // namespace

uint64_t Notifications::Listen(NotificationCursor after, Take take) {
  uint64_t listener = 0;
  bool start = false;
  {
    absl::MutexLock lock(&mu_);
    listener = next_++;
    listeners_[listener] = {after, std::move(take)};
    start = !std::exchange(delivers_, true);
    wake_.Set(true);
  }
  if (start) scope_->Spawn(executor_, Deliver());
  return listener;
}

void Notifications::Leave(uint64_t listener) {
  absl::MutexLock lock(&mu_);
  listeners_.erase(listener);
}

Task<KeysResult<Notifications::Page>> Notifications::Read(NotificationCursor after) {
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "notifications", .read_only = true});
  const auto record = co_await txn->Get(RevisionsKey(), {});
  if (!record.has_value()) co_return FromKvError(record.error());
  Page page{.sent = {}, .end = after, .is_last = true};
  if (record->value.has_value()) {
    const std::optional<Revisions> revisions = DecodeRevisions(*record->value);
    if (revisions.has_value()) page.end = std::max(after, NotificationCursor{revisions->last});
  }
  kv::Span span = NotificationRows(after.position);
  if (after.number != NotificationCursor::kWhole) {
    span.start =
        ToWrite(NotificationRecord{.position = after.position, .number = after.number + 1}).key;
  }
  for (bool more = page.end > after; more && page.sent.empty();) {
    const auto rows = co_await txn->Scan(span, {});
    if (!rows.has_value()) co_return FromKvError(rows.error());
    for (size_t i = 0; i < rows->rows.rows.size(); ++i) {
      auto one = DecodeNotification(rows->rows.key(i), rows->rows.value(i));
      if (one.has_value()) page.sent.push_back(*std::move(one));
    }
    more = rows->resume.has_value();
    page.is_last = !more;
    if (more) span.start = *rows->resume;
  }
  if (!page.is_last) page.end = CursorOf(page.sent.back());
  co_await txn->Rollback();
  co_return page;
}

std::optional<NotificationCursor> Notifications::Give(NotificationCursor from, const Page& page) {
  absl::MutexLock lock(&mu_);
  std::optional<NotificationCursor> next;
  for (auto& [number, listener] : listeners_) {
    if (listener.after > page.end) {
      next = std::min(next.value_or(listener.after), listener.after);
    } else if (listener.after >= from && listener.after < page.end) {
      listener.after = page.end;
      listener.take(page);
    }
  }
  return next;
}

Task<void> Notifications::Deliver() {
  for (;;) {
    std::optional<NotificationCursor> from;
    const Promise<bool> woken;
    {
      absl::MutexLock lock(&mu_);
      for (const auto& [number, listener] : listeners_) {
        from = std::min(from.value_or(listener.after), listener.after);
      }
      delivers_ = from.has_value();
      if (!delivers_) co_return;
      wake_ = woken;
    }
    const uint64_t waiter = hub_->Await(from->whole(), woken);
    const TimerId timer = executor_->PostAfter(kWaitNs, [woken] { woken.Set(false); });
    const bool is_due = co_await woken.GetFuture();
    executor_->CancelTimer(timer);
    hub_->Forget(waiter);
    if (!is_due || hub_->last() <= from->whole()) continue;
    // One page for each group of listeners, so that a long replay does not hold up the others.
    while (from.has_value()) {
      const KeysResult<Page> page = co_await Read(*from);
      if (!page.has_value()) {
        co_await Sleep(kBackoffNs);
        break;
      }
      from = Give(*from, *page);
    }
  }
}

}  // namespace steno::coord
