#include "kv/range/cache/newest_versions.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/string_view.h"
#include "kv/mvcc/version_value.h"
#include "kv/storage/mvcc_key.h"

namespace steno::range {
namespace {

// What the tables take for an entry.
constexpr size_t kEntryBytes = 128;
// Entries that are spared, as they were used, before one has to leave all the same.
constexpr int kSparedMax = 16;
// Numbers that follow each other differ in so many bytes at the end of their keys.
constexpr size_t kCountingBytes = 2;
// After so many useless guesses that a table grows, only every kGuessInterval-th is followed.
constexpr uint64_t kGuessesMax = 4;
constexpr uint64_t kGuessInterval = 64;
// Only entries are charged to the budget, so no longer key is remembered elsewhere.
constexpr size_t kUnchargedKeyBytesMax = 8192;

bool HasLongBound(kv::KeyView start, kv::KeyView end) {
  return std::max(start.size(), end.size()) > kUnchargedKeyBytesMax;
}

size_t ValueBytes(const NewestVersions::Newest& newest) {
  return newest.value.has_value() ? newest.value->size() : 0;
}

}  // namespace

NewestVersions::NewestVersions(VersionMemory* memory)
    : own_memory_(memory == nullptr ? std::make_unique<VersionMemory>(kBytesMax) : nullptr),
      memory_(memory == nullptr ? own_memory_.get() : memory) {
  memory_->Add(this);
}

NewestVersions::~NewestVersions() {
  memory_->Release(bytes_);
  memory_->Remove(this);
}

void NewestVersions::Charge(size_t bytes) {
  bytes_ += bytes;
  memory_->Charge(bytes);
}

void NewestVersions::Release(size_t bytes) {
  bytes_ -= bytes;
  memory_->Release(bytes);
}

bool NewestVersions::IsKnown(kv::KeyView key, Entry* entry) const {
  if (entry->epoch == epoch_) return true;
  const bool is_gone = entry->epoch < cleared_at_ ||
                       std::ranges::any_of(
                           removed_,
                           [&](const Removed& removed) {
                             return entry->epoch < removed.epoch && removed.span.Contains(key);
                           });
  entry->epoch = is_gone ? 0 : epoch_;
  return !is_gone;
}

void NewestVersions::Remove(kv::Span span) {
  if (removed_.size() == kRemovedMax || HasLongBound(span.start, span.end)) return Clear();
  removed_.push_back({std::move(span), ++epoch_});
}

NewestVersions::Entry* NewestVersions::FindKnown(kv::KeyView key) {
  const auto it = entries_.find(absl::string_view(key.data(), key.size()));
  return it != entries_.end() && IsKnown(key, &it->second) ? &it->second : nullptr;
}

const NewestVersions::Newest* NewestVersions::Find(kv::KeyView key) {
  static const Newest nothing;
  Entry* const entry = FindKnown(key);
  if (entry == nullptr) {
    const Empty* const empty = FindEmpty(key);
    if (empty == nullptr) return nullptr;
    if (key != empty->start) guesses_ = 0;
    return &nothing;
  }
  entry->used = true;
  return &entry->newest;
}

NewestVersions::Empty* NewestVersions::FindEmpty(kv::KeyView key) {
  for (Empty& empty : empty_) {
    if (key < empty.start || key >= empty.end) continue;
    empty.used = ++uses_of_empty_;
    return &empty;
  }
  return nullptr;
}

bool NewestVersions::GrowsAt(kv::KeyView key) {
  if (key.size() > kUnchargedKeyBytesMax) return false;
  const kv::KeyView last = last_absent_;
  const size_t same = key.size() - std::min(key.size(), kCountingBytes);
  const bool grows =
      last.size() == key.size() && last.substr(0, same) == key.substr(0, same) && last < key;
  const auto [before, now] = std::ranges::mismatch(last, key);
  const bool counts = before != last.end() && now != key.end() &&
                      static_cast<uint8_t>(*now) == static_cast<uint8_t>(*before) + 1;
  const bool counted = std::exchange(counts_, counts);
  last_absent_.assign(key);
  if (!grows && !(counts && counted)) return false;
  ++guesses_;
  return guesses_ <= kGuessesMax || guesses_ % kGuessInterval == 0;
}

void NewestVersions::InsertEmpty(kv::KeyView start, kv::KeyView end) {
  if (start >= end || HasLongBound(start, end)) return;
  std::erase_if(empty_, [&](const Empty& old) { return start < old.end && old.start < end; });
  if (empty_.size() == kEmptyMax) {
    empty_.erase(std::ranges::min_element(empty_, {}, &Empty::used));
  }
  empty_.push_back({kv::Key(start), kv::Key(end), ++uses_of_empty_});
}

void NewestVersions::CutEmpty(kv::KeyView key) {
  Empty* const around = empty_.empty() ? nullptr : FindEmpty(key);
  if (around == nullptr) return;
  const kv::Key before = std::exchange(around->start, kv::Key(key) + '\0');
  if (around->start >= around->end || HasLongBound(around->start, around->end)) {
    empty_.erase(empty_.begin() + (around - empty_.data()));
  }
  InsertEmpty(before, key);
}

void NewestVersions::Set(Entry* entry, Newest newest) {
  Release(ValueBytes(entry->newest));
  Charge(ValueBytes(newest));
  entry->newest = std::move(newest);
  entry->epoch = epoch_;
}

void NewestVersions::Insert(kv::KeyView key, Newest newest) {
  const auto [it, is_new] = entries_.try_emplace(kv::Key(key));
  Set(&it->second, std::move(newest));
  if (is_new) {
    Charge(key.size() + kEntryBytes);
    order_.push_back(&*it);
  }
  memory_->MakeRoom();
}

// REQUIRES: it knows something.
void NewestVersions::DropOne() {
  for (int spared = 0;; ++spared) {
    const auto it = entries_.find(order_.front()->first);
    order_.pop_front();
    Entry& entry = it->second;
    const bool was_used = std::exchange(entry.used, false);
    if (was_used && spared < kSparedMax && IsKnown(it->first, &entry)) {
      order_.push_back(&*it);
      continue;
    }
    Release(it->first.size() + kEntryBytes + ValueBytes(entry.newest));
    entries_.erase(it);
    return;
  }
}

size_t VersionMemory::BytesOfAll() {
  // Wraps around if it has shrunk, and so subtracts.
  const size_t change = bytes_ - std::exchange(reported_bytes_, bytes_);
  return change == 0 ? budget_->bytes.load() : budget_->bytes += change;
}

void VersionMemory::MakeRoom() {
  while (BytesOfAll() > budget_->bytes_max && bytes_ > budget_->share_bytes) {
    next_ = (next_ + 1) % users_.size();
    if (users_[next_]->bytes() > 0) users_[next_]->DropOne();
  }
}

void NewestVersions::OnApplied(const storage::WriteBatch& command) {
  if (entries_.empty() && empty_.empty()) return;
  command.ForEach([&](const storage::WriteBatch::Op& op) {
    if (op.cf != storage::Cf::kData) return;
    const kv::KeyView key = storage::MvccUserKey(op.key);
    if (op.kind == storage::WriteBatch::OpKind::kDeleteRange) {
      return Remove({kv::Key(key), kv::Key(storage::MvccUserKey(op.value))});
    }
    if (op.kind == storage::WriteBatch::OpKind::kPut) CutEmpty(key);
    Entry* const entry = FindKnown(key);
    if (entry == nullptr) return;
    const kv::Timestamp ts = storage::MvccTimestamp(op.key);
    // Versions below the newest are collected, and written by BulkWrite.
    if (ts < entry->newest.ts) return;
    if (op.kind == storage::WriteBatch::OpKind::kDelete) {
      entry->epoch = 0;
      return;
    }
    std::optional<std::string_view> value;
    if (mvcc::IsValue(op.value)) value = op.value.substr(1);
    Set(entry, Newest::Of(ts, value));
  });
  memory_->MakeRoom();
}

}  // namespace steno::range
