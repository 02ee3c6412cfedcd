#include "kv/range/cache/recent_writes.h"

#include <algorithm>
#include <utility>

#include "kv/storage/mvcc_key.h"

namespace steno::range {

void RecentWrites::Start(kv::Timestamp newest) {
  since_ = newest_ = asked_ = newest;
}

void RecentWrites::Stop() {
  Shed();
  since_ = kv::Timestamp::Max();
}

void RecentWrites::Shed() {
  if (entries_.empty()) return;
  since_ = newest_;
  entries_ = {};
  budget_->bytes -= std::exchange(bytes_, 0);
}

void RecentWrites::OnApplied(const storage::WriteBatch& writes) {
  if (!active()) return;
  writes.ForEach([this](const storage::WriteBatch::Op& op) {
    if (op.cf != storage::Cf::kData || op.kind != storage::WriteBatch::OpKind::kPut) return;
    const kv::Timestamp ts = storage::MvccTimestamp(op.key);
    if (ts <= since_) return;
    newest_ = std::max(newest_, ts);
    entries_.push_back({kv::Key(storage::MvccUserKey(op.key)), ts, newest_});
    const size_t bytes = sizeof(Entry) + entries_.back().key.size();
    bytes_ += bytes;
    budget_->bytes += bytes;
  });
  if (newest_.wall_us() - asked_.wall_us() > 2 * kKeepUs) return Stop();
  while (!entries_.empty() && (bytes_ > kBytesMax || budget_->bytes > budget_->bytes_max ||
                               entries_.front().newest.wall_us() + kKeepUs < newest_.wall_us())) {
    DropOldest();
  }
}

void RecentWrites::DropOldest() {
  since_ = std::max(since_, entries_.front().ts);
  const size_t bytes = sizeof(Entry) + entries_.front().key.size();
  bytes_ -= bytes;
  budget_->bytes -= bytes;
  entries_.pop_front();
}

std::optional<std::vector<kv::KeyView>> RecentWrites::KeysIn(const kv::Span& span,
                                                             kv::Timestamp after,
                                                             kv::Timestamp upto,
                                                             size_t entries_max) {
  asked_ = std::max(asked_, upto);
  if (after < since_) return std::nullopt;
  auto entry = std::ranges::upper_bound(entries_, after, {}, &Entry::newest);
  if (static_cast<size_t>(entries_.end() - entry) > entries_max) return std::nullopt;
  std::vector<kv::KeyView> keys;
  for (; entry != entries_.end(); ++entry) {
    if (entry->ts > after && entry->ts <= upto && span.Contains(entry->key)) {
      keys.emplace_back(entry->key);
    }
  }
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

}  // namespace steno::range
