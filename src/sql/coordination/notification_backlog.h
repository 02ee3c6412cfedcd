// Notifications that wait for their listeners, who get them only between transactions.
//
// All listeners of a node share one copy of a notification, which counts against --sql-memory until
// the last of them has taken it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/memory_pool.h"
#include "coord/records.h"
#include "sql/results/notification.h"

namespace steno::sql {

// One a node. Thread-safe.
class SharedNotifications {
 public:
  struct Entry {
    Notification notification;
    int64_t bytes = 0;
    MemoryPool* charged_to = nullptr;  // null if the pool had no room

    ~Entry() {
      if (charged_to != nullptr) charged_to->GiveBack(bytes);
    }
  };

  // `memory` outlives the entries; null: no limit.
  explicit SharedNotifications(MemoryPool* memory) : memory_(memory) {}

  std::shared_ptr<const Entry> Share(const coord::NotificationRecord& record);
  MemoryPool* memory() const { return memory_; }

 private:
  MemoryPool* const memory_;
  absl::Mutex mu_;
  // By position and number.
  std::map<std::pair<int64_t, int64_t>, std::weak_ptr<const Entry>> entries_ ABSL_GUARDED_BY(mu_);
  size_t sweep_at_ ABSL_GUARDED_BY(mu_) = 0;
};

// The notifications that one listener has not taken yet. Thread-compatible.
class NotificationBacklog {
 public:
  explicit NotificationBacklog(SharedNotifications* shared) : shared_(*shared) {}

  // Returns false, and drops the whole backlog, if it has grown too large: to more than half of
  // --sql-memory, or to more than 1 MiB that the pool has no room for. Takes nothing after that.
  bool Add(const coord::NotificationRecord& record);
  // Removes and returns the oldest ones, a few MiB at most.
  std::vector<Notification> Take();
  bool empty() const { return waiting_.empty(); }

 private:
  SharedNotifications& shared_;
  std::deque<std::shared_ptr<const SharedNotifications::Entry>> waiting_;
  int64_t bytes_ = 0;
  int64_t uncharged_bytes_ = 0;
  bool overflowed_ = false;
};

}  // namespace steno::sql
