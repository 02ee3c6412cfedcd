#include "kv/mvcc/garbage_estimate.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "kv/mvcc/version_value.h"
#include "kv/storage/mvcc_key.h"

namespace steno::mvcc {

constexpr int64_t kAveragedValuesMax = 1024;
// So many times Trigger::bytes are worth a pass over a whole range, however many keys it has.
constexpr int64_t kTriggersForAnyIndex = 8;

void VersionChanges::Add(const storage::WriteBatch& command) {
  using OpKind = storage::WriteBatch::OpKind;
  command.ForEach([this](const storage::WriteBatch::Op& op) {
    if (op.cf != storage::Cf::kData) return;
    const kv::KeyView key = storage::MvccUserKey(op.key);
    if (op.kind == OpKind::kDeleteRange) {
      return cleared.push_back({kv::Key(key), kv::Key(storage::MvccUserKey(op.value))});
    }
    const kv::KeyView prefix = kv::keys::IndexPrefixOf(key);
    if (indexes.empty() || indexes.back().prefix != prefix) {
      indexes.emplace_back().prefix = prefix;
    }
    Index& index = indexes.back();
    if (op.kind == OpKind::kDelete) {
      if (index.removed++ == 0) index.first_removed = index.last_removed = key;
      if (key < index.first_removed) index.first_removed = key;
      if (key > index.last_removed) index.last_removed = key;
      return;
    }
    if (IsTombstone(op.value)) {
      index.garbage += 2;
    } else {
      ++index.garbage;
      ++index.values;
      index.value_bytes += std::ssize(op.value);
    }
    index.newest = std::max(index.newest, storage::MvccTimestamp(op.key));
  });
}

void GarbageEstimate::Reset(kv::Span all, kv::Timestamp now) {
  indexes_.clear();
  unknown_ = std::move(all);
  unknown_until_ = now;
}

bool GarbageEstimate::Enough(const Index& index, const Written& written) const {
  const int64_t bytes = written.garbage * index.average_bytes();
  if (bytes >= kTriggersForAnyIndex * trigger_.bytes) return true;
  if (static_cast<double>(written.garbage) < trigger_.share * static_cast<double>(index.keys)) {
    return false;
  }
  return written.garbage >= trigger_.versions || bytes >= trigger_.bytes;
}

void GarbageEstimate::Advance(Index* index) const {
  // The most of what waited has been collected, by whichever leaseholder.
  if (!Enough(*index, index->waits)) index->waits = {};
  if (index->waits.newest.empty() && Enough(*index, index->gathers)) {
    index->waits = std::exchange(index->gathers, {});
  }
}

void GarbageEstimate::OnApplied(const VersionChanges& changes) {
  for (const VersionChanges::Index& change : changes.indexes) {
    Index& index = indexes_[change.prefix];
    index.values += change.values;
    index.value_bytes += change.value_bytes;
    // The average follows the recent values.
    if (index.values > kAveragedValuesMax) {
      index.value_bytes = index.average_bytes() * (kAveragedValuesMax / 2);
      index.values = kAveragedValuesMax / 2;
    }
    index.gathers.garbage += change.garbage;
    index.gathers.newest = std::max(index.gathers.newest, change.newest);
    index.waits.garbage = std::max<int64_t>(index.waits.garbage - change.removed, 0);
    Advance(&index);
  }
  changes.EraseCleared(&indexes_);
}

std::optional<kv::Span> GarbageEstimate::Due(kv::Timestamp horizon) const {
  if (!unknown_until_.empty() && unknown_until_ <= horizon) return unknown_;
  std::optional<kv::Span> due;
  kv::Timestamp oldest;
  for (const auto& [prefix, index] : indexes_) {
    const kv::Timestamp newest = index.waits.newest;
    if (newest.empty() || newest > horizon || (due.has_value() && newest >= oldest)) continue;
    due = kv::Span{prefix, PrefixEnd(prefix)};
    oldest = newest;
  }
  return due;
}

void GarbageEstimate::OnCollected(const kv::Span& span, kv::Timestamp threshold, int64_t keys) {
  const bool all = !unknown_until_.empty() && span == unknown_;
  if (all && unknown_until_ <= threshold) unknown_until_ = kv::Timestamp();
  for (auto it = indexes_.lower_bound(span.start); it != indexes_.end() && it->first < span.end;) {
    Index& index = it->second;
    if (!all) index.keys = keys;
    if (index.waits.newest <= threshold) index.waits = {};
    if (index.gathers.newest <= threshold) index.gathers = {};
    Advance(&index);
    const bool idle = index.waits.newest.empty() && index.gathers.newest.empty();
    it = idle && keys == 0 ? indexes_.erase(it) : std::next(it);
  }
}

int64_t GarbageEstimate::versions() const {
  int64_t sum = 0;
  for (const auto& [prefix, index] : indexes_) sum += index.waits.garbage + index.gathers.garbage;
  return sum;
}

int64_t GarbageEstimate::AverageBytes(const kv::Key& prefix) const {
  const auto index = indexes_.find(prefix);
  return index == indexes_.end() ? 0 : index->second.average_bytes();
}

}  // namespace steno::mvcc
