#include "kv/txn/write_buffer.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "base/check.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

using kv::Key;
using kv::KeyView;
using kv::ScanPage;
using kv::ScanReply;
using kv::Span;

// The part of `span` that a page which ended at `resume` has looked at.
Span Covered(const Span& span, bool reverse, const std::optional<Key>& resume) {
  if (!resume.has_value()) return span;
  return reverse ? Span{*resume, span.end} : Span{span.start, *resume};
}

}  // namespace

int64_t WriteBuffer::BytesOf(const Key& key, const Entry& entry) {
  return static_cast<int64_t>(key.size() + (entry.value ? entry.value->size() : 0));
}

void WriteBuffer::Write(Key key, std::optional<std::string> value) {
  const kv::SavepointToken newest = savepoints_.empty() ? 0 : savepoints_.back().token;
  longest_key_bytes_ = std::max(longest_key_bytes_, key.size());
  auto [it, added] = entries_.try_emplace(std::move(key));
  Entry& entry = it->second;
  if (newest != 0 && (added || entry.savepoint != newest)) {
    Undo undo{it->first, std::nullopt};
    bytes_ += static_cast<int64_t>(undo.key.size());
    if (!added) {
      // It moves from the entries to the log, and its value's bytes with it.
      undo.before = std::move(entry);
      entry = Entry();
    }
    entry.undo = undo_.size();
    undo_.push_back(std::move(undo));
  }
  if (added) bytes_ += static_cast<int64_t>(it->first.size());
  if (entry.value) bytes_ -= static_cast<int64_t>(entry.value->size());
  entry.value = std::move(value);
  entry.savepoint = newest;
  if (entry.value) bytes_ += static_cast<int64_t>(entry.value->size());
  const size_t keys = entries_.size() - std::min(entries_.size(), unspillable_keys_);
  const bool is_full = bytes_ > options_.memory_bytes_max || keys > options_.memory_keys_max;
  if (is_full && options_.space != nullptr && !failure_) {
    Spill(Key(1, kv::keys::kTablePrefix));
  }
}

kv::SavepointToken WriteBuffer::NewestSavepoint(kv::SavepointToken at_most) const {
  for (size_t i = savepoints_.size(); i-- > 0;) {
    if (savepoints_[i].token <= at_most) return savepoints_[i].token;
  }
  return 0;
}

void WriteBuffer::Spill(const Key& from) {
  if (overflow_ == nullptr) {
    kv::KvResult<std::unique_ptr<OverflowFile>> file = options_.space->NewFile();
    if (!file.has_value()) {
      failure_ = file.error();
      return;
    }
    overflow_ = std::make_unique<Overflow>(*std::move(file));
  }
  // What was there before a savepoint belongs to an earlier one. Older writes come first.
  std::map<kv::SavepointToken, std::vector<Overflow::WriteView>> parts;
  for (const Undo& undo : undo_) {
    if (undo.key < from || !undo.before.has_value()) continue;
    parts[NewestSavepoint(undo.before->savepoint)].push_back({undo.key, &undo.before->value});
  }
  const bool has_overwrites = !parts.empty();
  const auto begin = entries_.lower_bound(from);
  for (auto it = begin; it != entries_.end(); ++it) {
    parts[NewestSavepoint(it->second.savepoint)].push_back({it->first, &it->second.value});
  }
  for (auto& [savepoint, writes] : parts) {
    if (has_overwrites) {
      std::ranges::stable_sort(writes, {}, &Overflow::WriteView::key);
      // The newest of each key stays.
      const auto same = [](const auto& a, const auto& b) { return a.key == b.key; };
      std::ranges::reverse(writes);
      writes.erase(std::ranges::unique(writes, same).begin(), writes.end());
      std::ranges::reverse(writes);
    }
    if (const kv::KvResult<bool> added = overflow_->Add(savepoint, writes); !added.has_value()) {
      failure_ = added.error();
      return;
    }
  }
  entries_.erase(begin, entries_.end());
  unspillable_keys_ = entries_.size();
  std::vector<Undo> kept;
  size_t next = 0;
  for (Savepoint& savepoint : savepoints_) {
    for (; next < savepoint.undo_size; ++next) {
      if (undo_[next].key < from) kept.push_back(std::move(undo_[next]));
    }
    savepoint.undo_size = kept.size();
  }
  for (; next < undo_.size(); ++next) {
    if (undo_[next].key < from) kept.push_back(std::move(undo_[next]));
  }
  undo_ = std::move(kept);
  bytes_ = 0;
  for (const auto& [key, entry] : entries_) bytes_ += BytesOf(key, entry);
  for (const Undo& undo : undo_) {
    bytes_ += static_cast<int64_t>(undo.key.size());
    if (undo.before && undo.before->value) {
      bytes_ += static_cast<int64_t>(undo.before->value->size());
    }
  }
}

const WriteBuffer::Entry* WriteBuffer::VersionAt(const Entries::value_type& newest,
                                                 kv::SavepointToken snapshot) const {
  const Entry* entry = &newest.second;
  while (snapshot != 0 && entry != nullptr && entry->savepoint >= snapshot) {
    // Spill moves the undo records of keys outside tables.
    CHECK(entry->undo < undo_.size() && undo_[entry->undo].key == newest.first);
    const std::optional<Entry>& before = undo_[entry->undo].before;
    entry = before.has_value() ? &*before : nullptr;
  }
  return entry;
}

const std::optional<std::string>* WriteBuffer::FindInOverflow(KeyView key,
                                                              kv::SavepointToken snapshot) const {
  const kv::KvResult<bool> found = overflow_->Find(key, &found_, snapshot);
  if (!found.has_value()) failure_ = found.error();
  return found.has_value() && *found ? &found_ : nullptr;
}

const std::optional<std::string>* WriteBuffer::Find(KeyView key,
                                                    kv::SavepointToken snapshot) const {
  if (!entries_.empty()) {
    const auto it = entries_.find(Key(key));
    const Entry* const entry = it == entries_.end() ? nullptr : VersionAt(*it, snapshot);
    if (entry != nullptr) return &entry->value;
  }
  return has_overflow() ? FindInOverflow(key, snapshot) : nullptr;
}

bool WriteBuffer::HasIn(const Span& span) const {
  const auto it = entries_.lower_bound(span.start);
  if (it != entries_.end() && span.Contains(it->first)) return true;
  if (!has_overflow()) return false;
  kv::Write write;
  const kv::KvResult<bool> found = Overflow::Reader(overflow_.get(), span).Next(&write);
  if (!found.has_value()) failure_ = found.error();
  return !found.has_value() || *found;
}

std::vector<kv::Write> WriteBuffer::In(const Span& span) const {
  std::vector<kv::Write> writes;
  if (has_overflow()) {
    kv::ScanReply all;
    for (auto& [key, entry] : EntriesFor(span, /*reverse=*/false, &all, /*snapshot=*/0)) {
      writes.push_back({key, std::move(entry.value)});
    }
    if (!all.resume.has_value()) return writes;
    for (kv::Write& write : In({*all.resume, span.end})) writes.push_back(std::move(write));
    return writes;
  }
  for (auto it = entries_.lower_bound(span.start); it != entries_.end() && span.Contains(it->first);
       ++it) {
    writes.push_back({it->first, it->second.value});
  }
  return writes;
}

WriteBuffer::Entries WriteBuffer::EntriesFor(const Span& span, bool reverse, ScanReply* page,
                                             kv::SavepointToken snapshot) const {
  Entries entries;
  Overflow::Reader reader(overflow_.get(), Covered(span, reverse, page->resume), reverse, snapshot);
  int64_t bytes = 0;
  for (kv::Write write;;) {
    const kv::KvResult<bool> more = reader.Next(&write);
    if (!more.has_value()) failure_ = more.error();
    if (!more.has_value() || !*more) break;
    if (bytes > options_.page_bytes_max) {
      // The page ends before this one.
      page->resume = reverse ? write.key + '\0' : write.key;
      const auto last = std::ranges::find_if(page->rows, [&](const ScanReply::Row& row) {
        const KeyView key = page->key(static_cast<size_t>(&row - page->rows.data()));
        return reverse ? key < *page->resume : key >= *page->resume;
      });
      page->rows.erase(last, page->rows.end());
      break;
    }
    bytes += static_cast<int64_t>(write.key.size() + (write.value ? write.value->size() : 0));
    entries.emplace(std::move(write.key), Entry{std::move(write.value)});
  }
  const Span covered = Covered(span, reverse, page->resume);
  for (auto it = entries_.lower_bound(covered.start);
       it != entries_.end() && it->first < covered.end; ++it) {
    if (const Entry* const entry = VersionAt(*it, snapshot)) entries[it->first] = *entry;
  }
  return entries;
}

ScanPage WriteBuffer::Overlay(const Span& span, bool reverse, int64_t max_rows, ScanReply page,
                              kv::SavepointToken snapshot) const {
  if (!has_overflow()) return Merge(entries_, span, reverse, max_rows, std::move(page), snapshot);
  const Entries entries = EntriesFor(span, reverse, &page, snapshot);
  return Merge(entries, span, reverse, max_rows, std::move(page), /*snapshot=*/0);
}

ScanPage WriteBuffer::Merge(const Entries& entries, const Span& span, bool reverse,
                            int64_t max_rows, ScanReply page, kv::SavepointToken snapshot) const {
  const Span covered = Covered(span, reverse, page.resume);
  auto begin = entries.lower_bound(covered.start);
  auto end = entries.lower_bound(covered.end);
  const auto limit = static_cast<size_t>(max_rows);
  if (begin == end && (max_rows == 0 || page.rows.size() <= limit)) {
    std::optional<Key> resume = page.resume;
    return ScanPage{std::move(page), std::move(resume)};
  }
  ScanPage merged;
  size_t row = 0;
  // True if a comes before b in the direction of the scan.
  const auto before = [reverse](KeyView a, KeyView b) { return reverse ? a > b : a < b; };
  const auto advance = [&] { reverse ? --end : ++begin; };
  while (row < page.rows.size() || begin != end) {
    const auto next = begin == end ? end : reverse ? std::prev(end) : begin;
    const bool has_row = row < page.rows.size();
    const bool from_buffer = begin != end && (!has_row || !before(page.key(row), next->first));
    const Entry* const entry = from_buffer ? VersionAt(*next, snapshot) : nullptr;
    if (from_buffer && entry == nullptr) {
      advance();
      continue;
    }
    const KeyView key = from_buffer ? KeyView(next->first) : page.key(row);
    const bool deleted = from_buffer && !entry->value.has_value();
    if (!deleted && max_rows != 0 && merged.rows.rows.size() == limit) {
      // The next page begins at this row; a reverse page ends, exclusively, at the last one given.
      merged.resume = Key(reverse ? merged.rows.key(limit - 1) : key);
      merged.rows.resume = merged.resume;
      return merged;
    }
    if (has_row && from_buffer && page.key(row) == key) ++row;  // overwritten
    if (!from_buffer) {
      merged.rows.Append(key, page.value(row), page.rows[row].version);
      ++row;
      continue;
    }
    if (!deleted) merged.rows.Append(key, *entry->value, kv::Timestamp());
    advance();
  }
  merged.resume = page.resume;
  merged.rows.resume = page.resume;
  return merged;
}

kv::SavepointToken WriteBuffer::CreateSavepoint() {
  savepoints_.push_back({++last_token_, undo_.size(), longest_key_bytes_});
  return last_token_;
}

size_t WriteBuffer::IndexOf(kv::SavepointToken savepoint) const {
  for (size_t i = savepoints_.size(); i-- > 0;) {
    if (savepoints_[i].token == savepoint) return i;
  }
  CHECK(false) << "savepoint " << savepoint << " does not exist";
  return 0;
}

void WriteBuffer::RollbackTo(kv::SavepointToken savepoint) {
  const size_t index = IndexOf(savepoint);
  if (overflow_ != nullptr) overflow_->RollBackTo(savepoint);
  while (undo_.size() > savepoints_[index].undo_size) {
    Undo undo = std::move(undo_.back());
    undo_.pop_back();
    bytes_ -= static_cast<int64_t>(undo.key.size());
    const auto it = entries_.find(undo.key);
    CHECK(it != entries_.end());
    if (undo.before.has_value()) {
      // Its value's bytes were counted on: they come back from the log.
      if (it->second.value) bytes_ -= static_cast<int64_t>(it->second.value->size());
      it->second = *std::move(undo.before);
    } else {
      bytes_ -= BytesOf(it->first, it->second);
      entries_.erase(it);
    }
  }
  longest_key_bytes_ = savepoints_[index].longest_key_bytes;
  savepoints_.resize(index + 1);
}

void WriteBuffer::Release(kv::SavepointToken savepoint) {
  savepoints_.resize(IndexOf(savepoint));
  if (overflow_ != nullptr) overflow_->Release(savepoint, NewestSavepoint(savepoint));
  if (!savepoints_.empty()) return;
  for (const Undo& undo : undo_) {
    bytes_ -= static_cast<int64_t>(undo.key.size());
    if (undo.before && undo.before->value) {
      bytes_ -= static_cast<int64_t>(undo.before->value->size());
    }
  }
  undo_.clear();
}

std::unique_ptr<Overflow> WriteBuffer::TakeOverflow() {
  savepoints_.clear();
  undo_.clear();
  if (!entries_.empty()) Spill(Key());
  return std::move(overflow_);
}

std::vector<kv::Write> WriteBuffer::TakeAll() {
  std::vector<kv::Write> writes;
  writes.reserve(entries_.size());
  for (auto& [key, entry] : entries_) writes.push_back({key, std::move(entry.value)});
  entries_.clear();
  savepoints_.clear();
  undo_.clear();
  bytes_ = 0;
  return writes;
}

}  // namespace steno::txn
