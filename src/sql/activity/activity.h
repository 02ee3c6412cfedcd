// What the sessions of a node do, as pg_stat_activity tells it, and a way to end them.
//
//   session ─ Begin(text), SetWait, End(state) ─► Activity ─► Activities ─► List, Cancel, Terminate
//
// Thread-safe: each session writes to its own, and all may read all.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "sql/expr/server_view.h"

namespace steno::sql {

// How far a command is, which counts while others look. Thread-safe.
class Progress {
 public:
  Progress(ProgressInfo::Command command, uint32_t relation)
      : command_(command), relation_(relation) {}
  void Add(size_t place, int64_t n) { counts_[place].fetch_add(n, std::memory_order_relaxed); }
  void Set(size_t place, int64_t n) { counts_[place].store(n, std::memory_order_relaxed); }
  // Without whose it is.
  ProgressInfo Describe() const;

 private:
  const ProgressInfo::Command command_;
  const uint32_t relation_;
  std::array<std::atomic<int64_t>, ProgressInfo::kCounts> counts_{};
};

// One session's.
class Activity {
 public:
  struct Controls {
    std::function<void()> cancel;     // what it runs
    std::function<void()> terminate;  // the session
    // Whoever has it may cancel. A session without a client has none.
    std::optional<uint32_t> cancel_key = std::nullopt;
  };
  // What a session waits for that runs something. Locks on rows are known where the rows are.
  enum class Wait : uint8_t { kNone, kSleep, kCommit };

  Activity(BackendInfo info, Controls controls)
      : controls_(std::move(controls)), info_(std::move(info)) {}

  void SetApplicationName(std::string name) ABSL_LOCKS_EXCLUDED(mu_);
  // A message of the client begins. `text` is shared, as copying it would cost each statement.
  void Begin(std::shared_ptr<const std::string> text, int64_t now) ABSL_LOCKS_EXCLUDED(mu_);
  // Before a transaction begins outside of such a message, in Parse or Bind.
  void NoteTransaction(int64_t now) ABSL_LOCKS_EXCLUDED(mu_);
  // `state` outlives it. `transaction_start` is 0 outside of transactions. `ended`: transactions
  // since the session began.
  void End(std::string_view state, int64_t transaction_start, int64_t now, DatabaseActivity ended)
      ABSL_LOCKS_EXCLUDED(mu_);
  // Begin and End of what took but a moment, outside of a transaction block or within one.
  void NoteDone(const std::shared_ptr<const std::string>& text, int64_t began, int64_t now,
                DatabaseActivity ended) ABSL_LOCKS_EXCLUDED(mu_);
  void SetWait(Wait wait) { wait_.store(wait, std::memory_order_relaxed); }
  // The advisory lock that it waits for now.
  void SetWantedLock(std::optional<ServerLock> lock) ABSL_LOCKS_EXCLUDED(mu_);
  std::optional<ServerLock> wanted_lock() const ABSL_LOCKS_EXCLUDED(mu_);
  // How far the command is that runs; null: it does not tell.
  void SetProgress(std::shared_ptr<const Progress> progress) ABSL_LOCKS_EXCLUDED(mu_);
  std::optional<ProgressInfo> progress() const ABSL_LOCKS_EXCLUDED(mu_);
  BackendInfo Describe() const ABSL_LOCKS_EXCLUDED(mu_);
  // In which database, and how many.
  std::pair<uint32_t, DatabaseActivity> ended() const ABSL_LOCKS_EXCLUDED(mu_);
  const Controls& controls() const { return controls_; }

 private:
  const Controls controls_;
  std::atomic<Wait> wait_ = Wait::kNone;
  mutable absl::Mutex mu_;
  BackendInfo info_ ABSL_GUARDED_BY(mu_);  // without state, query and waits
  std::string_view state_ ABSL_GUARDED_BY(mu_) = "idle";
  std::shared_ptr<const std::string> text_ ABSL_GUARDED_BY(mu_);
  mutable std::optional<std::string> shown_ ABSL_GUARDED_BY(mu_);  // text_ without secrets
  std::optional<ServerLock> wanted_lock_ ABSL_GUARDED_BY(mu_);
  std::shared_ptr<const Progress> progress_ ABSL_GUARDED_BY(mu_);
  DatabaseActivity ended_ ABSL_GUARDED_BY(mu_);
};

// For as long as it lives the session waits for that.
class WaitScope {
 public:
  WaitScope(Activity* activity, Activity::Wait wait) : activity_(activity) {
    activity_->SetWait(wait);
  }
  ~WaitScope() { activity_->SetWait(Activity::Wait::kNone); }
  WaitScope(const WaitScope&) = delete;

 private:
  Activity* const activity_;
};

// For as long as it lives the session tells how far a command is.
class ProgressScope {
 public:
  ProgressScope(Activity* activity, std::shared_ptr<Progress> progress)
      : activity_(activity), progress_(std::move(progress)) {
    activity_->SetProgress(progress_);
  }
  ~ProgressScope() { activity_->SetProgress(nullptr); }
  ProgressScope(const ProgressScope&) = delete;
  Progress* operator->() const { return progress_.get(); }

 private:
  Activity* const activity_;
  const std::shared_ptr<Progress> progress_;
};

class Activities {
 public:
  // When the node began to serve SQL. Set before the first session starts.
  int64_t started_micros() const { return started_micros_; }
  void set_started_micros(int64_t micros) { started_micros_ = micros; }

  void Add(int32_t process_id, std::shared_ptr<Activity> activity) ABSL_LOCKS_EXCLUDED(mu_);
  // When it returns, nobody uses the controls any more.
  void Remove(int32_t process_id) ABSL_LOCKS_EXCLUDED(mu_);
  std::vector<BackendInfo> List() const ABSL_LOCKS_EXCLUDED(mu_);
  // How far commands are, of those that tell.
  std::vector<ProgressInfo> Commands() const ABSL_LOCKS_EXCLUDED(mu_);
  // Advisory locks that sessions wait for.
  std::vector<ServerLock> WantedLocks() const ABSL_LOCKS_EXCLUDED(mu_);
  // Transactions since the node's start, by database.
  std::map<uint32_t, DatabaseActivity> Databases() const ABSL_LOCKS_EXCLUDED(mu_);
  // False: there is no such session.
  bool Cancel(int32_t process_id) const ABSL_LOCKS_EXCLUDED(mu_);
  bool Terminate(int32_t process_id) const ABSL_LOCKS_EXCLUDED(mu_);
  // Does nothing unless the session has this key.
  void CancelByKey(int32_t process_id, uint32_t key) const ABSL_LOCKS_EXCLUDED(mu_);

 private:
  int64_t started_micros_ = 0;
  mutable absl::Mutex mu_;  // taken before whatever the controls take
  std::map<int32_t, std::shared_ptr<Activity>> all_ ABSL_GUARDED_BY(mu_);
  std::map<uint32_t, DatabaseActivity> of_ended_ ABSL_GUARDED_BY(mu_);  // sessions
};

}  // namespace steno::sql
