// Notifications: LISTEN and NOTIFY over all nodes.
//
// NOTIFY writes rows that are placed by the revision of their transaction. A node reads them once
// for all of its listeners, from the position up to which it has read: so nobody misses any, and
// all see them in the order of the commits. Thread-safe.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "coord/hub.h"
#include "coord/keys.h"

namespace steno::coord {

// A point in the order of all notifications, which may lie within those of one transaction.
struct NotificationCursor {
  static constexpr int64_t kWhole = std::numeric_limits<int64_t>::max();
  int64_t position = 0;
  int64_t number = kWhole;

  // The last position of which nothing follows the cursor.
  int64_t whole() const { return number == kWhole ? position : position - 1; }
  friend auto operator<=>(const NotificationCursor&, const NotificationCursor&) = default;
};

inline NotificationCursor CursorOf(const NotificationRecord& record) {
  return {record.position, record.number};
}

class Notifications {
 public:
  // The notifications of all databases from some cursor up to `end`, in order: a megabyte or so.
  struct Page {
    std::vector<NotificationRecord> sent;
    NotificationCursor end;
    bool is_last = false;
  };
  // Gets pages without a gap. One may begin before the end of the previous one, or before the
  // listener's start. Called on any thread, one call at a time.
  using Take = std::function<void(const Page& page)>;

  // All outlive it; what it has begun ends with `scope`.
  Notifications(kv::Db* db, Hub* hub, Executor* executor, TaskScope* scope)
      : db_(db), hub_(hub), executor_(executor), scope_(scope) {}

  // A new listener for what is sent after `after`. Gives its number.
  uint64_t Listen(NotificationCursor after, Take take) ABSL_LOCKS_EXCLUDED(mu_);
  // `take` is not called any more.
  void Leave(uint64_t listener) ABSL_LOCKS_EXCLUDED(mu_);

  Task<KeysResult<Page>> Read(NotificationCursor after);

 private:
  struct Listener {
    NotificationCursor after;
    Take take;
  };
  Task<void> Deliver();
  // Serves the listeners whose cursors lie in the page, which was read after `from`. Returns the
  // lowest cursor beyond the page.
  std::optional<NotificationCursor> Give(NotificationCursor from, const Page& page)
      ABSL_LOCKS_EXCLUDED(mu_);

  kv::Db* const db_;
  Hub* const hub_;
  Executor* const executor_;
  TaskScope* const scope_;
  absl::Mutex mu_;
  uint64_t next_ ABSL_GUARDED_BY(mu_) = 1;
  bool delivers_ ABSL_GUARDED_BY(mu_) = false;
  Promise<bool> wake_ ABSL_GUARDED_BY(mu_);  // ends the wait for the next revision
  std::map<uint64_t, Listener> listeners_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::coord
