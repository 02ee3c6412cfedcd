#include "server/services/backup_schedule.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/utf8.h"
#include "sql/catalog/record_bytes.h"

namespace steno::server {
namespace {

constexpr uint8_t kScheduleVersion = 1;
constexpr int64_t kScheduleSecondUs = 1'000'000;
constexpr int64_t kScheduleDayUs = 86'400 * kScheduleSecondUs;

std::string StoredMessage(std::string_view text) {
  constexpr size_t kBytesMax = 500;
  return std::string(utf8::Truncate(text, kBytesMax));
}

// A restore reads a whole chain, and only a full backup lets older ones be deleted.
int64_t FullIntervalUs(const BackupConfig& config, int64_t interval_us) {
  constexpr int64_t kChainMin = 4;
  constexpr int64_t kChainMax = 1000;
  const int64_t wanted_us =
      config.keep_us < 0 ? kScheduleDayUs : std::min(kScheduleDayUs, config.keep_us);
  return std::clamp(wanted_us, kChainMin * interval_us, kChainMax * interval_us);
}

// An incremental backup also looks for a version from up to 10 s before its base.
kv::Timestamp HistoryNeededAfter(kv::Timestamp upto, kv::Timestamp settled) {
  const kv::Timestamp earlier = upto.Plus(-11 * kScheduleSecondUs);
  return settled.empty() ? earlier : std::min(earlier, settled);
}

void WriteBackupTime(sql::RecordWriter& w, kv::Timestamp time) {
  w.SignedVarint(static_cast<int64_t>(time.raw()));
}

kv::Timestamp ReadBackupTime(sql::RecordReader& r) {
  return kv::Timestamp(static_cast<uint64_t>(r.Signed()));
}

void WriteBackupRun(sql::RecordWriter& w, const BackupRun& run) {
  w.U8(static_cast<uint8_t>(run.kind));
  w.U8(static_cast<uint8_t>(run.state));
  w.Varint(run.node);
  w.SignedVarint(run.started_us);
  w.SignedVarint(run.ended_us);
  WriteBackupTime(w, run.upto);
  w.SignedVarint(run.bytes);
  w.String(run.message);
}

BackupRun ReadBackupRun(sql::RecordReader& r) {
  BackupRun run{BackupKind{r.U8()}, BackupRunState{r.U8()}, r.Id(),     r.Signed(),
                r.Signed(),         ReadBackupTime(r),      r.Signed(), r.String()};
  r.Require(run.kind <= BackupKind::kPrune && run.state <= BackupRunState::kInterrupted);
  return run;
}

}  // namespace

std::string_view NameOf(BackupKind kind) {
  constexpr std::string_view kNames[] = {"full", "incremental", "prune"};
  return kNames[static_cast<size_t>(kind)];
}

std::string_view NameOf(BackupRunState state) {
  constexpr std::string_view kNames[] = {"running", "finished", "failed", "interrupted"};
  return kNames[static_cast<size_t>(state)];
}

int64_t BackupIntervalUs(int64_t gc_ttl_us) {
  return std::min(300 * kScheduleSecondUs, gc_ttl_us / 2);
}

std::optional<BackupSchedule> BackupSchedule::Decode(std::string_view bytes) {
  BackupSchedule schedule;
  if (bytes.empty()) return schedule;
  sql::RecordReader r(bytes);
  r.Require(r.U8() == kScheduleVersion);
  schedule.config_ = {r.String(), r.String(), r.Signed()};
  schedule.adopted_us_ = r.Signed();
  for (Lane& lane : schedule.lanes_) {
    lane = {r.Bool() ? std::optional(ReadBackupRun(r)) : std::nullopt,
            ReadBackupTime(r),
            ReadBackupTime(r),
            r.Signed(),
            r.Signed(),
            r.Id(),
            r.Signed(),
            r.String()};
  }
  schedule.last_full_ = ReadBackupTime(r);
  schedule.prune_is_due_ = r.Bool();
  schedule.prune_error_ = r.String();
  schedule.found_missing_us_ = r.Signed();
  schedule.ended_runs_ = r.List([&r] { return ReadBackupRun(r); });
  if (!r.AtEnd()) return std::nullopt;
  return schedule;
}

std::string BackupSchedule::Encode() const {
  sql::RecordWriter w;
  w.U8(kScheduleVersion);
  w.String(config_.location);
  w.String(config_.key_id);
  w.SignedVarint(config_.keep_us);
  w.SignedVarint(adopted_us_);
  for (const Lane& lane : lanes_) {
    w.Bool(lane.running.has_value());
    if (lane.running.has_value()) WriteBackupRun(w, *lane.running);
    WriteBackupTime(w, lane.upto);
    WriteBackupTime(w, lane.hold);
    w.SignedVarint(lane.hold_until_us);
    w.SignedVarint(lane.failures);
    w.Varint(lane.failed_node);
    w.SignedVarint(lane.retry_at_us);
    w.String(lane.error);
  }
  WriteBackupTime(w, last_full_);
  w.Bool(prune_is_due_);
  w.String(prune_error_);
  w.SignedVarint(found_missing_us_);
  w.Varint(ended_runs_.size());
  for (const BackupRun& run : ended_runs_) WriteBackupRun(w, run);
  return w.Take();
}

void BackupSchedule::Adopt(const BackupConfig& config, int64_t now_us) {
  if (config.location != config_.location || config.key_id != config_.key_id) {
    // The hold stays until it expires, so that a mistaken change can be undone without a gap.
    const Lane before = At(BackupLane::kIncremental);
    *this = BackupSchedule();
    At(BackupLane::kIncremental).hold = before.hold;
    At(BackupLane::kIncremental).hold_until_us = before.hold_until_us;
    adopted_us_ = now_us;
  }
  config_ = config;
  prune_error_.clear();
  prune_is_due_ = false;
}

std::optional<BackupKind> BackupSchedule::Due(BackupLane lane, uint32_t node, int64_t now_us,
                                              int64_t interval_us) const {
  // The fault may be the node's own, such as a missing mount, so the others try first.
  constexpr int64_t kOthersFirstUs = 2 * kScheduleSecondUs;
  const Lane& own = At(lane);
  if (now_us < own.retry_at_us + (node == own.failed_node ? kOthersFirstUs : 0)) {
    return std::nullopt;
  }
  const Lane& chain = At(BackupLane::kIncremental);
  if (lane == BackupLane::kIncremental) {
    if (now_us < chain.upto.wall_us() + interval_us) return std::nullopt;
    return BackupKind::kIncremental;
  }
  // The first incremental run, or one after a long pause, may be taking a full backup itself.
  if (chain.upto.empty() || (chain.running.has_value() && Previous().empty())) return std::nullopt;
  if (now_us >= last_full_.wall_us() + FullIntervalUs(config_, interval_us)) {
    return BackupKind::kFull;
  }
  if (prune_is_due_) return BackupKind::kPrune;
  return std::nullopt;
}

void BackupSchedule::Begin(BackupLane lane, BackupKind kind, uint32_t node, int64_t now_us) {
  std::optional<BackupRun>& running = At(lane).running;
  if (running.has_value()) {
    running->state = BackupRunState::kInterrupted;
    Remember(*std::move(running));
  }
  running = BackupRun{.kind = kind, .node = node, .started_us = now_us};
}

void BackupSchedule::Hold(BackupLane lane, kv::Timestamp upto, kv::Timestamp settled) {
  Lane& own = At(lane);
  const kv::Timestamp needed = HistoryNeededAfter(upto, settled);
  if (own.hold.empty()) own.hold_until_us = upto.wall_us() + kHoldUs;
  own.hold = own.hold.empty() ? needed : std::min(own.hold, needed);
}

void BackupSchedule::End(BackupLane lane, const BackupOutcome& outcome, int64_t now_us,
                         int64_t interval_us) {
  Lane& own = At(lane);
  CHECK(own.running.has_value());
  BackupRun run = *std::exchange(own.running, std::nullopt);
  const bool failed = !outcome.error.empty();
  run.state = failed ? BackupRunState::kFailed : BackupRunState::kFinished;
  run.ended_us = now_us;
  run.bytes = outcome.bytes;
  run.message = StoredMessage(failed ? outcome.error : outcome.remarks);
  if (outcome.previous_is_missing) found_missing_us_ = now_us;
  if (run.kind == BackupKind::kPrune) {
    // It reads a whole full backup, so a failed one waits for the next full backup.
    prune_is_due_ = false;
    prune_error_ = failed ? run.message : "";
  } else if (failed) {
    constexpr int64_t kDoublingsMax = 6;
    const int64_t pause_us = (5 * kScheduleSecondUs) << std::min(own.failures++, kDoublingsMax);
    own.retry_at_us = now_us + std::min(pause_us, interval_us);
    own.failed_node = run.node;
    own.error = run.message;
    // The next run resumes with what this one has stored.
    if (outcome.bytes > 0) own.hold_until_us = now_us + kHoldUs;
  } else {
    if (outcome.full) run.kind = BackupKind::kFull;
    run.upto = outcome.upto;
    NoteSuccess(lane, outcome, now_us);
  }
  Remember(std::move(run));
}

void BackupSchedule::NoteSuccess(BackupLane lane, const BackupOutcome& outcome, int64_t now_us) {
  Lane& own = At(lane);
  own = Lane();
  own.upto = outcome.upto;
  if (lane == BackupLane::kIncremental) {
    own.hold = HistoryNeededAfter(outcome.upto, outcome.settled);
    own.hold_until_us = now_us + kHoldUs;
  }
  if (!outcome.full) return;
  last_full_ = std::max(last_full_, outcome.upto);
  prune_is_due_ = config_.keep_us >= 0;
  At(BackupLane::kFull).error.clear();
}

void BackupSchedule::Remember(BackupRun run) {
  constexpr int64_t kRunsOfAKindMax = 12;
  const BackupKind kind = run.kind;
  ended_runs_.push_back(std::move(run));
  if (std::ranges::count(ended_runs_, kind, &BackupRun::kind) > kRunsOfAKindMax) {
    ended_runs_.erase(std::ranges::find(ended_runs_, kind, &BackupRun::kind));
  }
}

bool BackupSchedule::ExpireHold(BackupLane lane, int64_t lease_expires_us, int64_t now_us) {
  Lane& own = At(lane);
  if (own.hold.empty() || now_us < std::max(own.hold_until_us, lease_expires_us + kHoldUs)) {
    return false;
  }
  own.hold = kv::Timestamp();
  return true;
}

kv::Timestamp BackupSchedule::ProtectedTime() const {
  kv::Timestamp oldest;
  for (const Lane& lane : lanes_) {
    if (!lane.hold.empty() && (oldest.empty() || lane.hold < oldest)) oldest = lane.hold;
  }
  return oldest;
}

kv::Timestamp BackupSchedule::Previous() const {
  const Lane& chain = At(BackupLane::kIncremental);
  return !chain.hold.empty() && chain.hold <= chain.upto ? chain.upto : kv::Timestamp();
}

kv::Timestamp BackupSchedule::RestorableTo() const {
  return std::max(At(BackupLane::kIncremental).upto, last_full_);
}

int64_t BackupSchedule::OverdueUs(int64_t now_us, int64_t interval_us) const {
  constexpr int64_t kFailoverUs = 10 * kScheduleSecondUs;
  const int64_t since_us = RestorableTo().empty() ? adopted_us_ : RestorableTo().wall_us();
  return std::max<int64_t>(0, now_us - since_us - 2 * interval_us - kFailoverUs);
}

std::string BackupSchedule::Error(int64_t now_us) const {
  for (const Lane& lane : lanes_) {
    if (!lane.error.empty()) return lane.error;
  }
  if (!prune_error_.empty()) return "old backups were not deleted: " + prune_error_;
  if (found_missing_us_ == 0 || now_us >= found_missing_us_ + kScheduleDayUs) return "";
  return "within the last day, a run did not find the previous backup, or a part of its chain, so "
         "some earlier times cannot be restored: files were deleted or are corrupt, or the nodes "
         "do not share the location";
}

}  // namespace steno::server
