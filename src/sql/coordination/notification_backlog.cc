#include "sql/coordination/notification_backlog.h"

namespace steno::sql {

std::shared_ptr<const SharedNotifications::Entry> SharedNotifications::Share(
    const coord::NotificationRecord& record) {
  absl::MutexLock lock(&mu_);
  if (entries_.size() >= sweep_at_) {
    std::erase_if(entries_, [](const auto& entry) { return entry.second.expired(); });
    sweep_at_ = 2 * entries_.size() + 1024;
  }
  std::weak_ptr<const Entry>& known = entries_[{record.position, record.number}];
  if (std::shared_ptr<const Entry> entry = known.lock()) return entry;
  constexpr size_t kOverheadBytes = 256;
  auto entry = std::make_shared<Entry>();
  entry->notification = {record.process, record.channel, record.payload};
  entry->bytes =
      static_cast<int64_t>(kOverheadBytes + record.channel.size() + record.payload.size());
  if (memory_ != nullptr && memory_->TryOverdraw(entry->bytes)) entry->charged_to = memory_;
  known = entry;
  return entry;
}

bool NotificationBacklog::Add(const coord::NotificationRecord& record) {
  if (overflowed_) return true;
  const SharedNotifications::Entry& entry = *waiting_.emplace_back(shared_.Share(record));
  bytes_ += entry.bytes;
  if (entry.charged_to == nullptr) uncharged_bytes_ += entry.bytes;
  constexpr int64_t kUnchargedBytesMax = 1 << 20;
  const MemoryPool* const pool = shared_.memory();
  overflowed_ = pool != nullptr &&
                (bytes_ > pool->limit_bytes() / 2 || uncharged_bytes_ > kUnchargedBytesMax);
  if (overflowed_) waiting_.clear();
  return !overflowed_;
}

std::vector<Notification> NotificationBacklog::Take() {
  constexpr int64_t kTakenBytesMax = 4 << 20;
  std::vector<Notification> taken;
  for (const int64_t before = bytes_; !waiting_.empty() && before - bytes_ < kTakenBytesMax;
       waiting_.pop_front()) {
    const SharedNotifications::Entry& entry = *waiting_.front();
    taken.push_back(entry.notification);
    bytes_ -= entry.bytes;
    if (entry.charged_to == nullptr) uncharged_bytes_ -= entry.bytes;
  }
  return taken;
}

}  // namespace steno::sql
