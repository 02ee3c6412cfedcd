// Settings of the cluster: one value for all nodes, kept in the map under keys::Setting.
//
//   ALTER SYSTEM SET ─► keys::Setting(name) = "600000" ─► every node reads it each second ─► Get
//
// The list below says which there are; SQL shows them, checks values by it and writes them; whoever
// needs one asks ClusterSettings, and hears of changes within moments. A new one is an entry here;
// tools/manual/reference copies it to docs/reference.md. Thread-safe.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/types.h"

namespace steno::kv {

struct ClusterSetting {
  size_t index;  // in kClusterSettings
  std::string_view name;
  std::string_view unit;  // of its values, as PostgreSQL names units
  int64_t default_value;
  int64_t lowest;
  int64_t highest;
  std::string_view description;
  // If not empty, SQL shows and takes these words, and the value is an index into them.
  std::span<const std::string_view> words = {};
  // If not empty, the value is a text, and the numbers above are unused.
  std::string_view default_text = {};

  bool is_text() const { return !default_text.empty(); }
};

// A transaction reads for no longer than a day, so nobody needs older versions.
inline constexpr ClusterSetting kGcTtl = {
    .index = 0,
    .name = "steno.gc_ttl",
    .unit = "ms",
    .default_value = 600'000,
    .lowest = 1'000,
    .highest = 86'400'000,
    .description = "How long row versions are kept after they were replaced or deleted."};

inline constexpr ClusterSetting kLogMinDuration = {
    .index = 1,
    .name = "log_min_duration_statement",
    .unit = "ms",
    .default_value = -1,
    .lowest = -1,
    .highest = 2'147'483'647,
    .description = "Slower statements are logged with their text and plan; -1: none."};

inline constexpr ClusterSetting kRangeMaxSize = {
    .index = 2,
    .name = "steno.range_max_size",
    .unit = "kB",
    .default_value = 512 << 10,
    .lowest = 1 << 10,
    .highest = 2'147'483'647,
    .description = "The size at which a range splits."};

// cluster_formats.h lists the values.
inline constexpr ClusterSetting kFormat = {
    .index = 3,
    .name = "steno.format",
    .unit = "",
    .default_value = 1,
    .lowest = 1,
    .highest = 9,
    .description = "The newest format that nodes may write; steno cluster finalize raises it."};

inline constexpr ClusterSetting kReplaceAfter = {
    .index = 4,
    .name = "steno.replace_after",
    .unit = "ms",
    .default_value = 300'000,
    .lowest = 0,
    .highest = 2'147'483'647,
    .description =
        "How long a node must be unreachable before its replicas are replaced; 0: never."};

inline constexpr ClusterSetting kMergeAfter = {
    .index = 5,
    .name = "steno.merge_after",
    .unit = "ms",
    .default_value = 300'000,
    .lowest = 0,
    .highest = 2'147'483'647,
    .description = "How long after a split or UNSPLIT small, idle ranges may be merged."};

inline constexpr ClusterSetting kSnapshotRate = {
    .index = 6,
    .name = "steno.snapshot_rate",
    .unit = "kB",
    .default_value = 64 << 10,
    .lowest = 1 << 10,
    .highest = 2'147'483'647,
    .description = "How much replica data a node receives per second, at most."};

inline constexpr ClusterSetting kAuditInterval = {
    .index = 7,
    .name = "steno.audit_interval",
    .unit = "ms",
    .default_value = 86'400'000,
    .lowest = 0,
    .highest = 2'147'483'647,
    .description = "How often the replicas of each range are compared; 0: never."};

inline constexpr ClusterSetting kClosedTimestampLag = {
    .index = 8,
    .name = "steno.closed_timestamp_lag",
    .unit = "ms",
    .default_value = 1'000,
    .lowest = 100,
    .highest = 3'600'000,
    .description = "How far behind the present any replica can serve reads."};

inline constexpr ClusterSetting kSlotRetention = {
    .index = 9,
    .name = "steno.slot_retention",
    .unit = "ms",
    .default_value = 43'200'000,
    .lowest = 1'000,
    .highest = 2'592'000'000,
    .description = "How far a replication slot may lag before it is marked as lost."};

inline constexpr ClusterSetting kPostgresVersion = {
    .index = 10,
    .name = "steno.postgres_version",
    .unit = "",
    .default_value = 15,
    .lowest = 15,
    .highest = 18,
    .description = "The major version of PostgreSQL that new sessions report."};

inline constexpr std::string_view kIsolationLevels[] = {"serializable", "repeatable read",
                                                        "read committed", "read uncommitted"};
inline constexpr int64_t kReadCommittedLevel = 2;
inline constexpr ClusterSetting kDefaultIsolation = {
    .index = 11,
    .name = "default_transaction_isolation",
    .unit = "",
    .default_value = 0,
    .lowest = 0,
    .highest = 3,
    .description = "The isolation level that new sessions begin with.",
    .words = kIsolationLevels};

inline constexpr ClusterSetting kReservationTimeout = {
    .index = 12,
    .name = "steno.reservation_timeout",
    .unit = "ms",
    .default_value = 5'000,
    .lowest = 0,
    .highest = 600'000,
    .description =
        "How long a transaction waits for reservations in all; 0: it neither reserves nor waits."};

inline constexpr ClusterSetting kCronDatabase = {
    .index = 13,
    .name = "cron.database_name",
    .unit = "",
    .default_value = 0,
    .lowest = 0,
    .highest = 0,
    .description = "The database whose table cron.job has the jobs that run.",
    .default_text = "defaultdb"};

inline constexpr std::string_view kOffAndOn[] = {"off", "on"};
inline constexpr ClusterSetting kCronLaunch = {
    .index = 14,
    .name = "cron.launch_active_jobs",
    .unit = "",
    .default_value = 1,
    .lowest = 0,
    .highest = 1,
    .description = "Whether scheduled jobs run; a restore or a recovery turns it off.",
    .words = kOffAndOn};

inline constexpr ClusterSetting kCronMaxRunning = {
    .index = 15,
    .name = "cron.max_running_jobs",
    .unit = "",
    .default_value = 32,
    .lowest = 1,
    .highest = 128,
    .description = "How many scheduled jobs run at the same time in the cluster."};

inline constexpr std::array kClusterSettings = {&kGcTtl,
                                                &kLogMinDuration,
                                                &kRangeMaxSize,
                                                &kFormat,
                                                &kReplaceAfter,
                                                &kMergeAfter,
                                                &kSnapshotRate,
                                                &kAuditInterval,
                                                &kClosedTimestampLag,
                                                &kSlotRetention,
                                                &kPostgresVersion,
                                                &kDefaultIsolation,
                                                &kReservationTimeout,
                                                &kCronDatabase,
                                                &kCronLaunch,
                                                &kCronMaxRunning};

class ClusterSettings {
 public:
  ClusterSettings() {
    for (const ClusterSetting* setting : kClusterSettings) Reset(*setting);
  }
  // The default where it is not set.
  int64_t Get(const ClusterSetting& setting) const { return values_[setting.index]; }
  void Set(const ClusterSetting& setting, int64_t value) { values_[setting.index] = value; }
  void Reset(const ClusterSetting& setting) {
    Set(setting, setting.default_value);
    SetText(setting, std::string(setting.default_text));
  }
  // For settings whose value is a text.
  std::string GetText(const ClusterSetting& setting) const {
    absl::MutexLock lock(&mu_);
    return texts_[setting.index];
  }
  void SetText(const ClusterSetting& setting, std::string text) {
    absl::MutexLock lock(&mu_);
    texts_[setting.index].swap(text);
  }

  // Whether what is stored has been read. Before, a default may stand for another value.
  bool known() const { return known_; }
  void SetKnown() { known_ = true; }

  // The raw timestamp of the oldest keys::ProtectedTime, or 0 if there is none.
  uint64_t protected_time() const { return protected_time_; }
  void SetProtectedTime(uint64_t raw) { protected_time_ = raw; }

  // The timestamp at which the values were last read. Set it after them, and get it before them.
  Timestamp read_at() const { return Timestamp(read_at_); }
  void SetReadAt(Timestamp at) { read_at_ = at.raw(); }

 private:
  std::atomic<uint64_t> read_at_ = 0;
  std::atomic<uint64_t> protected_time_ = 0;
  std::array<std::atomic<int64_t>, kClusterSettings.size()> values_;
  std::atomic<bool> known_ = false;
  mutable absl::Mutex mu_;
  std::array<std::string, kClusterSettings.size()> texts_ ABSL_GUARDED_BY(mu_);
};

}  // namespace steno::kv
