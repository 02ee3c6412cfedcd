#include "kv/txn/lock/lock_log.h"

#include <algorithm>
#include <span>
#include <utility>

#include "kv/api/lock_modes.h"
#include "kv/txn/long_keys.h"

namespace steno::txn {

void LockLog::Add(const kv::Key& key, kv::LockStrength mode) {
  entries_.push_back({key, mode, added_++});
  charge_ += ChargeForHeldKey(key);
  // A long key that is locked again and again must count once.
  if (entries_.size() - indexed_ > kUnindexedMax || LongBytesOf(key) > 0) Index();
}

void LockLog::AddGuardAt(uint64_t place, const kv::Key& key) {
  const auto at = std::ranges::upper_bound(entries_, place, {}, &Entry::number);
  if (std::cmp_less(at - entries_.begin(), indexed_)) {
    kv::LockSet& modes = modes_[key];
    if ((modes & kv::SetOf(kv::LockStrength::kNone)) != 0) return;
    modes |= kv::SetOf(kv::LockStrength::kNone);
    ++indexed_;
  }
  entries_.insert(at, {key, kv::LockStrength::kNone, place});
  charge_ += ChargeForHeldKey(key);
  if (entries_.size() - indexed_ > kUnindexedMax) Index();
}

bool LockLog::Has(const kv::Key& key) const {
  const auto unindexed = std::span(entries_).subspan(indexed_);
  return modes_.contains(key) || std::ranges::find(unindexed, key, &Entry::key) != unindexed.end();
}

kv::LockSet LockLog::ModesOf(const kv::Key& key) {
  Index();
  const auto found = modes_.find(key);
  return found == modes_.end() ? 0 : found->second;
}

void LockLog::Index() {
  for (size_t i = indexed_; i < entries_.size(); ++i) {
    kv::LockSet& modes = modes_[entries_[i].key];
    if ((modes & kv::SetOf(entries_[i].mode)) != 0) {
      charge_ -= ChargeForHeldKey(entries_[i].key);
      continue;
    }
    modes |= kv::SetOf(entries_[i].mode);
    if (indexed_ != i) entries_[indexed_] = std::move(entries_[i]);
    ++indexed_;
  }
  entries_.resize(indexed_);
}

std::vector<LockLog::Undone> LockLog::TakeSince(uint64_t mark) {
  std::vector<Undone> undone;
  if (entries_.empty() || entries_.back().number < mark) return undone;
  Index();
  for (; !entries_.empty() && entries_.back().number >= mark; entries_.pop_back()) {
    Entry& entry = entries_.back();
    const auto found = modes_.find(entry.key);
    const kv::LockSet left = found->second &= static_cast<kv::LockSet>(~kv::SetOf(entry.mode));
    if (left == 0) modes_.erase(found);
    charge_ -= ChargeForHeldKey(entry.key);
    undone.push_back({std::move(entry.key), entry.mode, left});
  }
  indexed_ = entries_.size();
  return undone;
}

}  // namespace steno::txn
