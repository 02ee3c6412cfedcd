#include "kv/txn/lock/contention.h"

#include <algorithm>

#include "base/checksum.h"
#include "kv/api/keys.h"

namespace steno::txn {
namespace {

uint64_t FilterBit(uint64_t hash) {
  return uint64_t{1} << (hash % 64);
}

uint64_t HashOfIndex(kv::KeyView key) {
  return Checksum(kv::keys::IndexPrefixOf(key));
}

// Table ids are consecutive, so their last byte tells them apart without a hash.
uint64_t BitOfTable(kv::KeyView key) {
  constexpr size_t kLastIdByte = sizeof(uint64_t);
  if (key.size() <= kLastIdByte || key[0] != kv::keys::kTablePrefix) return 0;
  return FilterBit(static_cast<uint8_t>(key[kLastIdByte]));
}

}  // namespace

bool ContendedSites::Spend(uint64_t site, int64_t credit) {
  if ((filter_.load(std::memory_order_relaxed) & FilterBit(site)) == 0) return false;
  const int64_t now_ns = clock_->MonotonicNs();
  absl::MutexLock lock(&mu_);
  const auto it = accounts_.find(site);
  if (it == accounts_.end()) return false;
  Account& account = it->second;
  if (account.credit <= 0 || now_ns - account.earned_ns > kMemoryNs) {
    DropSpent(now_ns);
    return false;
  }
  account.credit -= credit;
  return true;
}

void ContendedSites::Earn(uint64_t site, int64_t credit) {
  const int64_t now_ns = clock_->MonotonicNs();
  absl::MutexLock lock(&mu_);
  if (!accounts_.contains(site)) {
    DropSpent(now_ns);
    if (accounts_.size() == kSitesMax) return;
  }
  Account& account = accounts_[site];
  account = {std::min(account.credit + credit, kCreditMax), now_ns};
  filter_.fetch_or(FilterBit(site), std::memory_order_relaxed);
}

void ContendedSites::DropSpent(int64_t now_ns) {
  std::erase_if(accounts_, [now_ns](const auto& entry) {
    return entry.second.credit <= 0 || now_ns - entry.second.earned_ns > kMemoryNs;
  });
  uint64_t filter = 0;
  for (const auto& [site, account] : accounts_) filter |= FilterBit(site);
  filter_.store(filter, std::memory_order_relaxed);
}

void ReadSites::BeginStatement(uint64_t fingerprint, int64_t patience_us) {
  statement_ = fingerprint;
  patience_us_ = patience_us;
}

ReadSites::Read* ReadSites::Find(uint64_t index) {
  const auto it = std::ranges::find(reads_, statement_ ^ index, &Read::site);
  return it == reads_.end() ? nullptr : &*it;
}

bool ReadSites::NoteRead(kv::KeyView key) {
  if (statement_ == 0 || !key.starts_with(kv::keys::kTablePrefix)) return false;
  const Read read{statement_, HashOfIndex(key)};
  if (reads_.size() < kReadsMax && Find(read.index) == nullptr) reads_.push_back(read);
  return contended_.Has(read.site());
}

void ReadSites::NoteWrite(kv::KeyView key) {
  written_tables_ |= BitOfTable(key);
}

void ReadSites::NoteImpatient() {
  const auto own = std::ranges::remove(reads_, statement_, &Read::statement);
  reads_.erase(own.begin(), own.end());
  statement_ = 0;
}

bool ReadSites::TakeReservation(std::span<const kv::Span> spans) {
  // The next page of a scan lies within the first one's span.
  const auto is_reserved = [this](const kv::Span& span) {
    return std::ranges::any_of(reserved_, [&](const kv::Span& own) { return own.Overlaps(span); });
  };
  if (reserved_.size() + spans.size() > kReservedMax || std::ranges::all_of(spans, is_reserved)) {
    return false;
  }
  if (!contended_.Spend(statement_ ^ HashOfIndex(spans[0].start), 1)) return false;
  reserved_.insert(reserved_.end(), spans.begin(), spans.end());
  return true;
}

void ReadSites::NoteWait(kv::KeyView key, int64_t waited_us, bool saw_write) {
  patience_us_ = std::max<int64_t>(0, patience_us_ - waited_us);
  if (Read* const read = Find(HashOfIndex(key))) read->saw_write = read->saw_write || saw_write;
}

void ReadSites::NoteChanged(kv::KeyView key) {
  const uint64_t index = HashOfIndex(key);
  for (Read& read : reads_) {
    if (read.index == index) read.changed_table = BitOfTable(key);
  }
}

void ReadSites::OnConflict(kv::KeyView key) {
  NoteChanged(key);
  // A reservation holds back only transactions like this one. If this one does not write the table,
  // the change came from another kind, which would not wait.
  for (const Read& read : reads_) {
    if ((read.changed_table & written_tables_) == 0) continue;
    contended_.Earn(read.site(), ContendedSites::kCreditPerFailure);
  }
  reads_.clear();  // the failure may be reported again
}

void ReadSites::OnCommitted() {
  for (const Read& read : reads_) {
    if (read.saw_write) contended_.Earn(read.site(), ContendedSites::kCreditPerWait);
  }
}

}  // namespace steno::txn
