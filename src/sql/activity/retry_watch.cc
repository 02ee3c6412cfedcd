#include "sql/activity/retry_watch.h"

#include <algorithm>
#include <utility>

#include "base/checksum.h"
#include "kv/api/keys.h"
#include "sql/parser/parser.h"

namespace steno::sql {
namespace {

constexpr int64_t kSuspectLogPauseUs = 60'000'000;
constexpr int64_t kSuspectMemoryUs = 3'600'000'000;

}  // namespace

void TxnShape::NoteRead(kv::KeyView key) {
  if (first_read_ != 0 || !key.starts_with(kv::keys::kTablePrefix)) return;
  // After a write the key may be a generated one, which differs in a retry.
  first_read_ = Checksum(written_tables_ == 0 ? key : kv::keys::IndexPrefixOf(key)) | 1;
}

void TxnShape::NoteWrite(kv::KeyView key) {
  // Table ids are consecutive, so their last byte tells them apart.
  constexpr size_t kLastIdByte = sizeof(uint64_t);
  if (key.size() <= kLastIdByte || key[0] != kv::keys::kTablePrefix) return;
  written_tables_ |= uint64_t{1} << (static_cast<uint8_t>(key[kLastIdByte]) % 64);
}

bool TxnShape::Repeats(const TxnShape& failed) const {
  return (failed.first_read_ == 0 || failed.first_read_ == first_read_) &&
         (failed.written_tables_ & ~written_tables_) == 0;
}

std::string ReadCommittedCommand(const std::string& database) {
  return "ALTER DATABASE " + QuoteIdentifier(database) +
         " SET default_transaction_isolation = 'read committed'";
}

RetryWatch::Record& RetryWatch::RecordOf(const Application& application) {
  if (records_.size() >= kApplicationsMax && !records_.contains(application)) {
    records_.erase(std::ranges::min_element(
        records_, {}, [](const auto& entry) { return entry.second.failed_us; }));
  }
  return records_[application];
}

bool RetryWatch::NoteFailure(const Application& application, const TxnShape& shape, bool at_commit,
                             int64_t now_us) {
  absl::MutexLock lock(&mu_);
  Record& record = RecordOf(application);
  record.failed_us = now_us;
  for (Totals* totals : {&totals_, &record.totals}) {
    ++totals->failures;
    if (at_commit) ++totals->failures_at_commit;
  }
  if (awaited_.size() < kAwaitedMax) awaited_.push_back({application, shape, now_us});
  awaited_count_ = awaited_.size();
  return !std::exchange(expires_, true);
}

bool RetryWatch::NoteTransaction(const Application& application, const TxnShape& shape) {
  absl::MutexLock lock(&mu_);
  const auto repeated = std::ranges::find_if(awaited_, [&](const Awaited& failure) {
    return shape.Repeats(failure.shape) && failure.application == application;
  });
  if (repeated == awaited_.end()) return false;
  awaited_.erase(repeated);
  awaited_count_ = awaited_.size();
  return true;
}

bool RetryWatch::Expire(int64_t now_us, std::vector<Suspect>* to_log) {
  absl::MutexLock lock(&mu_);
  while (!awaited_.empty() && now_us - awaited_.front().failed_us >= kRetryWithinUs) {
    const Application& application = awaited_.front().application;
    Record& record = RecordOf(application);
    ++totals_.unretried;
    ++record.totals.unretried;
    record.unretried_us.push_back(now_us);
    if (record.unretried_us.size() > kFailuresKeptMax) record.unretried_us.pop_front();
    if (now_us >= record.next_log_us) {
      record.next_log_us = now_us + kSuspectLogPauseUs;
      to_log->push_back(Describe(application, record, now_us));
    }
    awaited_.pop_front();
  }
  awaited_count_ = awaited_.size();
  expires_ = !awaited_.empty();
  return expires_;
}

RetryWatch::Totals RetryWatch::totals() const {
  absl::MutexLock lock(&mu_);
  return totals_;
}

RetryWatch::Suspect RetryWatch::Describe(const Application& application, const Record& record,
                                         int64_t now_us) {
  const auto is_recent = [now_us](int64_t at_us) { return now_us - at_us < kSuspectMemoryUs; };
  return {application, std::ranges::count_if(record.unretried_us, is_recent), record.totals};
}

std::vector<RetryWatch::Suspect> RetryWatch::Suspects(int64_t now_us) const {
  absl::MutexLock lock(&mu_);
  std::vector<Suspect> suspects;
  for (const auto& [application, record] : records_) {
    Suspect suspect = Describe(application, record, now_us);
    if (suspect.unretried_last_hour > 0) suspects.push_back(std::move(suspect));
  }
  return suspects;
}

}  // namespace steno::sql
