#include "kv/storage/rocks_recovery.h"

#include <rocksdb/listener.h>

#include <bit>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/time/time.h"
#include "base/log.h"
#include "kv/storage/mvcc_key.h"
#include "kv/storage/rocks_backlog.h"

namespace steno::storage {
namespace {

class FinalErrors final : public rocksdb::EventListener {
 public:
  // RocksDB resumes from no fatal error, even if the recovery from an earlier one is running.
  void OnBackgroundError(rocksdb::BackgroundErrorReason /*reason*/,
                         rocksdb::Status* error) override {
    if (error->severity() != rocksdb::Status::kHardError) return;
    *error = rocksdb::Status(*error, rocksdb::Status::kFatalError);
  }
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason /*reason*/, rocksdb::Status error,
                            bool* recovers) override {
    if (error.severity() >= rocksdb::Status::kHardError) *recovers = false;
  }
};

bool RunsBackgroundWork(rocksdb::DB* db) {
  uint64_t compactions = 0;
  uint64_t flushes = 0;
  db->GetIntProperty(rocksdb::DB::Properties::kNumRunningCompactions, &compactions);
  db->GetIntProperty(rocksdb::DB::Properties::kNumRunningFlushes, &flushes);
  return compactions + flushes > 0;
}

}  // namespace

void ForbidResumingFlush(rocksdb::DBOptions* options) {
  // Errors that the file system calls retryable take another path, which asks no listener.
  options->max_bgerror_resume_count = 0;
  options->listeners.push_back(std::make_shared<FinalErrors>());
}

bool IdleBacklogWatch::Look() {
  const bool is_idle = IsNearStall(db_, family_) && !RunsBackgroundWork(db_);
  if (!idle_.Look(is_idle ? std::optional(attempts_) : std::nullopt)) return false;
  // This call computes the scores again and schedules what is due. Unlike SetOptions, it does not
  // queue behind stalled writes. No file has this key, so it marks none for compaction.
  const std::string lowest = MvccBound("");
  const rocksdb::Slice key(lowest);
  const rocksdb::Status status = db_->SuggestCompactRange(family_, &key, &key);
  ++attempts_;
  // A long Reclaim does not count as running work, and would fill the log.
  if (!status.ok() || std::has_single_bit(attempts_)) {
    LOG_WARN("storage: no compaction runs despite a backlog, scheduling again family={} result={}",
             family_->GetName(), status.ToString());
  }
  return status.ok();
}

BacklogWatcher::BacklogWatcher(std::function<void()> look)
    : thread_([this, look = std::move(look)] {
        while (!stop_.WaitForNotificationWithTimeout(absl::Seconds(1))) look();
      }) {}

BacklogWatcher::~BacklogWatcher() {
  stop_.Notify();
  thread_.join();
}

}  // namespace steno::storage
