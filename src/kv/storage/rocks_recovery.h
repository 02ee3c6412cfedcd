// How an engine gets out of the two states in which RocksDB takes no writes. Included by *.cc files
// of this module only.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/options.h>

#include <cstdint>
#include <functional>
#include <thread>

#include "absl/synchronization/notification.h"
#include "runtime/stall_watch.h"

namespace steno::storage {

// Makes a failed flush final, so that the node restarts and replays its Raft log. RocksDB would
// resume with a flush that is not atomic (rocks_span_compaction.h). It still recovers by itself if
// only a compaction has found the disk full, which takes no flush. Call it after adding listeners.
void ForbidResumingFlush(rocksdb::DBOptions* options);

// Ends a backlog for which no work is scheduled. Before RocksDB 8.7, it can pick compactions while
// the files of a finished one still count as busy, find none, and wait for the next flush. That
// never comes if writes wait for the backlog. Thread-compatible.
class IdleBacklogWatch {
 public:
  static constexpr int kIdleLooksMax = 3;

  // `db` and `family` outlive it.
  IdleBacklogWatch(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family)
      : db_(db), family_(family) {}

  // Returns true if it has made RocksDB pick compactions again.
  bool Look();

 private:
  rocksdb::DB* const db_;
  rocksdb::ColumnFamilyHandle* const family_;
  StallWatch idle_{kIdleLooksMax};
  uint64_t attempts_ = 0;
};

// Calls `look` once a second. It has its own thread, because a stall blocks those that write.
class BacklogWatcher {
 public:
  explicit BacklogWatcher(std::function<void()> look);
  BacklogWatcher(const BacklogWatcher&) = delete;
  BacklogWatcher& operator=(const BacklogWatcher&) = delete;
  ~BacklogWatcher();

 private:
  absl::Notification stop_;
  std::thread thread_;
};

}  // namespace steno::storage
