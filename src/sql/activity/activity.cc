#include "sql/activity/activity.h"

#include <algorithm>
#include <utility>

#include "base/utf8.h"
#include "sql/redact/redact.h"

namespace steno::sql {

// As track_activity_query_size has it.
constexpr size_t kTextBytesMax = 1023;
// Longer text is not parsed, because the session waits meanwhile.
constexpr size_t kParsedTextBytesMax = size_t{16} << 10;

ProgressInfo Progress::Describe() const {
  ProgressInfo info{.command = command_, .relation = relation_, .counts = {}};
  for (const auto& count : counts_) info.counts.push_back(count.load(std::memory_order_relaxed));
  return info;
}

void Activity::SetApplicationName(std::string name) {
  absl::MutexLock lock(&mu_);
  info_.application_name = std::move(name);
}

void Activity::Begin(std::shared_ptr<const std::string> text, int64_t now) {
  absl::MutexLock lock(&mu_);
  text_.swap(text);
  shown_.reset();
  state_ = "active";
  info_.query_start = now;
  info_.state_change = now;
  if (info_.transaction_start == 0) info_.transaction_start = now;
}

void Activity::NoteTransaction(int64_t now) {
  absl::MutexLock lock(&mu_);
  if (info_.transaction_start == 0) info_.transaction_start = now;
}

void Activity::End(std::string_view state, int64_t transaction_start, int64_t now,
                   DatabaseActivity ended) {
  absl::MutexLock lock(&mu_);
  state_ = state;
  info_.state_change = now;
  info_.transaction_start = transaction_start;
  ended_ = ended;
}

void Activity::NoteDone(const std::shared_ptr<const std::string>& text, int64_t began, int64_t now,
                        DatabaseActivity ended) {
  absl::MutexLock lock(&mu_);
  if (text_ != text) {
    text_ = text;
    shown_.reset();
  }
  info_.query_start = began;
  info_.state_change = now;
  ended_ = ended;
}

void Activity::SetWantedLock(std::optional<ServerLock> wanted) {
  absl::MutexLock lock(&mu_);
  wanted_lock_ = std::move(wanted);
}

std::optional<ServerLock> Activity::wanted_lock() const {
  absl::MutexLock lock(&mu_);
  return wanted_lock_;
}

void Activity::SetProgress(std::shared_ptr<const Progress> progress) {
  absl::MutexLock lock(&mu_);
  progress_ = std::move(progress);
}

std::optional<ProgressInfo> Activity::progress() const {
  absl::MutexLock lock(&mu_);
  if (progress_ == nullptr) return std::nullopt;
  ProgressInfo info = progress_->Describe();
  info.process_id = info_.process_id;
  info.database_id = info_.database_id;
  info.database = info_.database;
  info.user = info_.user;
  return info;
}

BackendInfo Activity::Describe() const {
  const auto waits = [](BackendInfo* info, std::string_view type, std::string_view event) {
    info->wait_type = type;
    info->wait_event = event;
  };
  absl::MutexLock lock(&mu_);
  BackendInfo info = info_;
  info.state = state_;
  const Wait wait = wait_.load(std::memory_order_relaxed);
  if (state_ != "active") {
    waits(&info, "Client", "ClientRead");
  } else if (wanted_lock_.has_value()) {
    waits(&info, "Lock", "advisory");
  } else if (wait == Wait::kSleep) {
    waits(&info, "Timeout", "PgSleep");
  } else if (wait == Wait::kCommit) {
    // For a majority of the replicas.
    waits(&info, "IPC", "SyncRep");
  }
  if (text_ != nullptr && !shown_.has_value()) {
    const Redaction redaction = Redact(*text_, {.bytes_max = kParsedTextBytesMax});
    shown_ = utf8::Truncate(redaction.text, kTextBytesMax);
  }
  info.query = shown_.value_or("");
  return info;
}

std::pair<uint32_t, DatabaseActivity> Activity::ended() const {
  absl::MutexLock lock(&mu_);
  return {info_.database_id, ended_};
}

void Activities::Add(int32_t process_id, std::shared_ptr<Activity> activity) {
  absl::MutexLock lock(&mu_);
  all_[process_id] = std::move(activity);
}

void Activities::Remove(int32_t process_id) {
  absl::MutexLock lock(&mu_);
  const auto it = all_.find(process_id);
  if (it == all_.end()) return;
  const auto [database, ended] = it->second->ended();
  of_ended_[database].commits += ended.commits;
  of_ended_[database].rollbacks += ended.rollbacks;
  all_.erase(it);
}

std::vector<BackendInfo> Activities::List() const {
  absl::MutexLock lock(&mu_);
  std::vector<BackendInfo> list;
  list.reserve(all_.size());
  for (const auto& [process_id, activity] : all_) list.push_back(activity->Describe());
  return list;
}

std::vector<ProgressInfo> Activities::Commands() const {
  absl::MutexLock lock(&mu_);
  std::vector<ProgressInfo> list;
  for (const auto& [process_id, activity] : all_) {
    if (auto progress = activity->progress()) list.push_back(*std::move(progress));
  }
  return list;
}

std::vector<ServerLock> Activities::WantedLocks() const {
  absl::MutexLock lock(&mu_);
  std::vector<ServerLock> list;
  for (const auto& [process_id, activity] : all_) {
    if (auto wanted = activity->wanted_lock()) list.push_back(*std::move(wanted));
  }
  return list;
}

std::map<uint32_t, DatabaseActivity> Activities::Databases() const {
  absl::MutexLock lock(&mu_);
  std::map<uint32_t, DatabaseActivity> all = of_ended_;
  for (const auto& [process_id, activity] : all_) {
    const auto [database, ended] = activity->ended();
    all[database].commits += ended.commits;
    all[database].rollbacks += ended.rollbacks;
  }
  return all;
}

bool Activities::Cancel(int32_t process_id) const {
  absl::MutexLock lock(&mu_);
  const auto it = all_.find(process_id);
  if (it == all_.end()) return false;
  it->second->controls().cancel();
  return true;
}

bool Activities::Terminate(int32_t process_id) const {
  absl::MutexLock lock(&mu_);
  const auto it = all_.find(process_id);
  if (it == all_.end()) return false;
  it->second->controls().terminate();
  return true;
}

void Activities::CancelByKey(int32_t process_id, uint32_t key) const {
  absl::MutexLock lock(&mu_);
  const auto it = all_.find(process_id);
  if (it != all_.end() && it->second->controls().cancel_key == key) {
    it->second->controls().cancel();
  }
}

}  // namespace steno::sql
