// BackupSchedule: the replicated state of scheduled backups, and the rules for what runs when.
//
// There are two lanes, each with a lease and at most one run. One takes the incremental backups,
// each of which continues the one before. The other takes the full backups and deletes old ones. So
// a full backup of several hours does not delay the incremental ones. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"

namespace steno::server {

// The numbers of these three are stored.
enum class BackupKind : uint8_t { kFull, kIncremental, kPrune };
enum class BackupRunState : uint8_t { kRunning, kFinished, kFailed, kInterrupted };
enum class BackupLane : uint8_t { kIncremental, kFull };
inline constexpr std::array kBackupLanes = {BackupLane::kIncremental, BackupLane::kFull};

std::string_view NameOf(BackupKind kind);
std::string_view NameOf(BackupRunState state);

// A node's flags. Only nodes whose flags equal the schedule's take part.
struct BackupConfig {
  std::string location;
  std::string key_id;    // empty: not encrypted
  int64_t keep_us = -1;  // negative: forever
  friend bool operator==(const BackupConfig&, const BackupConfig&) = default;
};

struct BackupOutcome {
  std::string error;  // empty: it has succeeded
  bool full = false;  // an incremental run takes a full backup if it has nothing to build on
  kv::Timestamp upto;
  kv::Timestamp settled;
  int64_t bytes = 0;  // of the backup; after an error, those that the run has stored
  bool previous_is_missing = false;
  std::string remarks;
};

struct BackupRun {
  BackupKind kind = BackupKind::kFull;
  BackupRunState state = BackupRunState::kRunning;
  uint32_t node = 0;
  int64_t started_us = 0;
  int64_t ended_us = 0;  // 0 unless it has finished or failed
  kv::Timestamp upto = {};
  int64_t bytes = 0;
  std::string message = {};
  friend bool operator==(const BackupRun&, const BackupRun&) = default;
};

// The time between two incremental backups.
int64_t BackupIntervalUs(int64_t gc_ttl_us);

class BackupSchedule {
 public:
  // How long garbage collection waits for backups that make no progress.
  static constexpr int64_t kHoldUs = 3'600'000'000;

  // Returns nullopt if the record is corrupt. An empty one is a schedule without a location.
  static std::optional<BackupSchedule> Decode(std::string_view bytes);
  std::string Encode() const;

  const BackupConfig& config() const { return config_; }
  void Adopt(const BackupConfig& config, int64_t now_us);

  // Returns what `node` should run in the lane now, if the lane's lease is free.
  std::optional<BackupKind> Due(BackupLane lane, uint32_t node, int64_t now_us,
                                int64_t interval_us) const;
  // Marks the run of a previous holder as interrupted.
  void Begin(BackupLane lane, BackupKind kind, uint32_t node, int64_t now_us);
  // The lane's run has chosen its time. Holds the history that its successors need.
  void Hold(BackupLane lane, kv::Timestamp upto, kv::Timestamp settled);
  // REQUIRES: the lane has a run.
  void End(BackupLane lane, const BackupOutcome& outcome, int64_t now_us, int64_t interval_us);
  // Releases the lane's hold if it has expired, and returns whether it did. `lease_expires_us` is 0
  // if the lane's lease is released.
  bool ExpireHold(BackupLane lane, int64_t lease_expires_us, int64_t now_us);

  // The oldest time whose history is needed; empty: none.
  kv::Timestamp ProtectedTime() const;
  // The backup that the next incremental one continues; empty if its history is no longer held.
  kv::Timestamp Previous() const;
  kv::Timestamp RestorableTo() const;
  // By how much the newest backup is older than two intervals allow.
  int64_t OverdueUs(int64_t now_us, int64_t interval_us) const;
  // What an operator has to look at; empty: nothing.
  std::string Error(int64_t now_us) const;
  const std::optional<BackupRun>& running(BackupLane lane) const { return At(lane).running; }
  // The last ones of each kind that have ended, oldest first.
  const std::vector<BackupRun>& ended_runs() const { return ended_runs_; }

  friend bool operator==(const BackupSchedule&, const BackupSchedule&) = default;

 private:
  struct Lane {
    std::optional<BackupRun> running;
    kv::Timestamp upto;  // of its newest backup
    kv::Timestamp hold;
    int64_t hold_until_us = 0;
    // Since its last success.
    int64_t failures = 0;
    uint32_t failed_node = 0;
    int64_t retry_at_us = 0;
    std::string error;
    friend bool operator==(const Lane&, const Lane&) = default;
  };

  Lane& At(BackupLane lane) { return lanes_[static_cast<size_t>(lane)]; }
  const Lane& At(BackupLane lane) const { return lanes_[static_cast<size_t>(lane)]; }
  void NoteSuccess(BackupLane lane, const BackupOutcome& outcome, int64_t now_us);
  void Remember(BackupRun run);

  BackupConfig config_;
  int64_t adopted_us_ = 0;
  std::array<Lane, kBackupLanes.size()> lanes_;
  kv::Timestamp last_full_;
  bool prune_is_due_ = false;
  std::string prune_error_;
  int64_t found_missing_us_ = 0;  // when a run last found a gap in the chain
  std::vector<BackupRun> ended_runs_;
};

}  // namespace steno::server
