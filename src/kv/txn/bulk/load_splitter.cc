#include "kv/txn/bulk/load_splitter.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"

namespace steno::txn {
namespace {

// Indexes whose loads are counted at a time.
constexpr size_t kLoadRunsMax = 256;
// Runs and range boundaries stay in memory, and neither needs a whole key.
constexpr size_t kLoadKeyBytesMax = 8192;
// After a failure, so that a cluster in trouble does not delay a load at every range.
constexpr int64_t kLoadSplitPauseNs = 30'000'000'000;

}  // namespace

bool LoadSplitter::Batch::Add(kv::KeyView key, size_t value_bytes) {
  if (!counts() || key < splitter_.options_.first_key) return false;
  const size_t row_bytes = key.size() + value_bytes;
  key = key.substr(0, kLoadKeyBytesMax);
  if (const kv::KeyView index = kv::keys::IndexPrefixOf(key); index != index_) {
    Flush();
    index_ = index;
    absl::MutexLock lock(&splitter_.mu_);
    const Run& run = splitter_.RunOf(key);
    room_ = key > run.highest ? limit_ - run.bytes : INT64_MAX;
  }
  last_ = key;
  last_bytes_ = static_cast<int64_t>(row_bytes);
  const bool is_full = bytes_ >= room_;
  bytes_ += last_bytes_;
  return is_full;
}

void LoadSplitter::Batch::Flush() {
  if (bytes_ == 0) return;
  absl::MutexLock lock(&splitter_.mu_);
  Run& run = splitter_.RunOf(last_);
  run.bytes += std::exchange(bytes_, 0);
  run.highest = std::max(run.highest, last_);
}

Task<void> LoadSplitter::Batch::Split(Wait wait) {
  Flush();
  kv::Key first;
  if (splitter_.Limit() > 0) {
    absl::MutexLock lock(&splitter_.mu_);
    Run& run = splitter_.RunOf(last_);
    // Another batch may have split the index meanwhile.
    if (run.bytes >= limit_) {
      first = std::exchange(run.first, last_);
      run.bytes = last_bytes_;
    }
  }
  if (!first.empty()) {
    // In the background, so that the wait is bounded whatever the split has to wait for.
    const Promise<bool> done;
    Executor* const executor = splitter_.executor_;
    const TimerId timer = executor->PostAfter(kPatienceNs, [done] { done.Set(false); });
    splitter_.splits_.Spawn(executor, splitter_.SplitAndPlace(first, last_, limit_, wait, done));
    const bool in_time = co_await done.GetFuture();
    executor->CancelTimer(timer);
    if (!in_time) splitter_.Pause();
  }
  const bool is_paused = splitter_.Limit() == 0;
  absl::MutexLock lock(&splitter_.mu_);
  room_ = is_paused ? INT64_MAX : limit_ - splitter_.RunOf(last_).bytes;
}

LoadSplitter::LoadSplitter(kv::Db* db, const Clock* clock, Executor* executor,
                           const Thresholds& thresholds, LoadSplitOptions options)
    : db_(db),
      clock_(clock),
      executor_(executor),
      bytes_max_(thresholds.load_range_bytes),
      options_(std::move(options)) {}

int64_t LoadSplitter::Limit() {
  if (!options_.range_max_bytes) return 0;
  // Stored rows also have timestamps, and the split queue begins at nine tenths.
  const int64_t limit = std::min(options_.range_max_bytes() / 4 * 3, bytes_max_);
  absl::MutexLock lock(&mu_);
  return clock_->MonotonicNs() < paused_until_ns_ ? 0 : limit;
}

LoadSplitter::Run& LoadSplitter::RunOf(kv::KeyView key) {
  const kv::KeyView index = kv::keys::IndexPrefixOf(key);
  auto run = runs_.find(index);
  if (run == runs_.end()) {
    if (runs_.size() == kLoadRunsMax) {
      runs_.erase(
          std::ranges::min_element(runs_, {}, [](const auto& old) { return old.second.used_ns; }));
    }
    run = runs_.emplace(index, Run{.first = kv::Key(key), .highest = {}}).first;
  }
  run->second.used_ns = clock_->MonotonicNs();
  return run->second;
}

void LoadSplitter::Advance(kv::KeyView key, int64_t bytes) {
  absl::MutexLock lock(&mu_);
  RunOf(key).bytes += bytes;
}

void LoadSplitter::Pause() {
  absl::MutexLock lock(&mu_);
  paused_until_ns_ = clock_->MonotonicNs() + kLoadSplitPauseNs;
}

Task<void> LoadSplitter::SplitAndPlace(kv::Key first, kv::Key key, int64_t limit, Wait wait,
                                       Promise<bool> done) {
  const kv::KvResult<bool> split = co_await TrySplit(std::move(first), key, limit);
  if (!split.has_value()) {
    LOG_WARN("txn: a range was not split ahead of a load reason={}", split.error().message);
    Pause();
  } else if (*split) {
    if (wait == Wait::kForSplit) done.Set(true);
    const bool placed = co_await options_.place(key, limit);
    LOG_INFO("txn: split a range ahead of a load key={} placed={}", kv::keys::PrettyKey(key),
             placed);
    if (!placed) Pause();
  }
  done.Set(true);
}

Task<kv::KvResult<bool>> LoadSplitter::TrySplit(kv::Key first, kv::Key key, int64_t limit) {
  CO_ASSIGN_OR_RETURN(const std::vector<kv::RangeInfo> ranges,
                      co_await db_->Ranges(kv::Span::Point(key)));
  const kv::Span& range = ranges[0].span;
  if (range.start > first) {
    // The rows went to several ranges, so this one is about half full.
    Advance(key, limit / 2);
    co_return false;
  }
  const std::unique_ptr<kv::Txn> txn = db_->Begin({.label = "split ahead", .read_only = true});
  kv::Span ahead{key, range.end};
  CO_ASSIGN_OR_RETURN(const kv::ScanPage page, co_await txn->Scan(ahead, {.max_rows = 1}));
  co_await txn->Rollback();
  if (!page.rows.rows.empty() || page.resume.has_value()) {
    kv::Key next(kv::keys::IndexPrefixOf(page.rows.rows.empty() ? *page.resume : page.rows.key(0)));
    if (next <= key) {
      // The load does not append, or not yet.
      Advance(key, limit - limit / 8);
      co_return false;
    }
    // The rows of later indexes and tables must not move with the new range.
    const size_t table_bytes = kv::keys::TableSpan({}).start.size();
    if (!key.starts_with(next.substr(0, table_bytes))) next = next.substr(0, table_bytes);
    CO_RETURN_IF_ERROR(co_await kv::SplitForNow(db_, std::move(next)));
  }
  co_return co_await kv::SplitForNow(db_, std::move(key));
}

}  // namespace steno::txn
