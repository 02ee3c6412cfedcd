#include "backup/exporter.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <thread>
#include <utility>
#include <vector>

#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "backup/data_file.h"
#include "base/checksum.h"
#include "base/encoding.h"
#include "base/rng.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/restore_key.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/rows/table_stats.h"
#include "sql/services/dropped_rows.h"

namespace steno::backup {
namespace {

class Exporter {
 public:
  Exporter(Place* place, const Source& source, const TakeOptions& options, const TakeEvents& events,
           Manifest* manifest)
      : place_(place),
        source_(source),
        options_(options),
        events_(events),
        manifest_(*manifest),
        earlier_files_(manifest->files),
        files_written_(manifest->files.size()) {}

  absl::Status Run(const Base& base) {
    if (!manifest_.full()) RETURN_IF_ERROR(CheckContinues(base));
    const kv::Key first(1, kv::keys::kSystemPrefix);
    const kv::Key start = manifest_.resume.empty() ? first : manifest_.resume;
    // A run that has read everything may have been cut off before its manifest.
    if (start < kv::keys::kGlobalMax) segments_.push_back({.rest = {start, kv::keys::kGlobalMax}});
    if (options_.workers > 1 && !segments_.empty()) RETURN_IF_ERROR(Divide(first));
    std::vector<std::thread> helpers;
    for (size_t i = 1; i < std::min<size_t>(options_.workers, segments_.size()); ++i) {
      helpers.emplace_back([this] { Work(); });
    }
    Work();
    for (std::thread& helper : helpers) helper.join();
    RETURN_IF_ERROR(failure_);
    return manifest_.exact_from.empty() && !OutlastsClearings() ? absl::OkStatus()
                                                                : FindLostTimes();
  }
  bool cut_off() const { return cut_off_; }

 private:
  struct Segment {
    kv::Span rest;  // what is not yet in `files`
    std::vector<DataFile> files = {};
  };

  // Exports a page as of the backup's time. The first call, on one thread, chooses that time.
  absl::StatusOr<kv::ExportPage> Ask(const kv::Span& span, kv::Timestamp after) {
    const absl::Time deadline = absl::Now() + absl::Milliseconds(options_.patience_ms);
    for (;;) {
      absl::StatusOr<rpc::ExportAnswer> answer =
          source_({.span = span, .after = after, .upto = manifest_.upto});
      if (answer.ok()) {
        if (manifest_.upto.empty()) {
          manifest_.upto = answer->upto;
          manifest_.settled = answer->settled;
        }
        return std::move(answer->page);
      }
      {
        absl::MutexLock lock(&mu_);
        const absl::Status& status = answer.status();
        const bool passes = absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
        if (!passes || absl::Now() >= deadline || !failure_.ok()) {
          if (failure_.ok()) cut_off_ = absl::IsFailedPrecondition(status);
          failure_.Update(status);
          return status;
        }
        if (std::exchange(waited_for_, std::string(status.message())) != status.message()) {
          events_.on_remark("waiting: " + waited_for_);
        }
      }
      absl::SleepFor(absl::Seconds(1));
    }
  }

  // Returns the keys and times of the versions in `span` that are no deletions.
  absl::StatusOr<std::vector<std::pair<kv::Key, kv::Timestamp>>> Writes(kv::Span span,
                                                                        kv::Timestamp after) {
    std::vector<std::pair<kv::Key, kv::Timestamp>> writes;
    for (;;) {
      ASSIGN_OR_RETURN(const kv::ExportPage page, Ask(span, after));
      kv::VersionReader reader(page.versions);
      for (kv::KeyVersion version; reader.Next(&version);) {
        if (version.value.has_value()) writes.emplace_back(version.key, version.ts);
      }
      if (!page.resume.has_value()) return writes;
      span.start = *page.resume;
    }
  }

  // Rows of the base may have vanished without leaving a deletion, and would then be restored.
  absl::Status CheckContinues(const Base& base) {
    const kv::Key attempt = kv::RestoreAttemptKey();
    ASSIGN_OR_RETURN(const auto restores, Writes({attempt, attempt + '\0'}, manifest_.after));
    cut_off_ = !restores.empty() && restores.front().second > base.manifest.upto;
    if (cut_off_) return absl::FailedPreconditionError("a restore has run since the last backup");
    if (base.last_hold.empty()) return absl::OkStatus();
    const kv::Key hold = sql::BackupHoldKey();
    ASSIGN_OR_RETURN(const auto holds, Writes({hold, hold + '\0'}, base.last_hold.Prev()));
    cut_off_ = holds.empty() || holds.back().second != base.last_hold;
    if (cut_off_)
      return absl::FailedPreconditionError("the cluster lacks writes that the last backup has");
    return absl::OkStatus();
  }

  // The cluster's map of its ranges is only a hint, but any boundaries give a correct backup.
  absl::Status Divide(const kv::Key& end_of_map) {
    ASSIGN_OR_RETURN(const auto ranges,
                     Writes({kv::keys::kGlobalMin, end_of_map}, kv::Timestamp()));
    // More segments than workers even out their sizes, but each costs a file.
    const size_t wanted = static_cast<size_t>(options_.workers) * (manifest_.full() ? 8 : 1);
    for (size_t i = 1; i < wanted && !ranges.empty(); ++i) {
      const kv::Key boundary = ranges[i * ranges.size() / wanted].first.substr(1);
      kv::Span& last = segments_.back().rest;
      if (boundary <= last.start || boundary >= last.end) continue;
      const kv::Span next{boundary, std::exchange(last.end, boundary)};
      segments_.push_back({.rest = next});
    }
    return absl::OkStatus();
  }

  void Work() {
    for (absl::Status status;;) {
      Segment* segment = nullptr;
      {
        absl::MutexLock lock(&mu_);
        failure_.Update(status);
        if (!failure_.ok() || next_segment_ == segments_.size()) return;
        segment = &segments_[next_segment_++];
      }
      status = Export(segment);
    }
  }

  absl::Status Export(Segment* segment) {
    kv::Span rest = segment->rest;
    std::string versions;
    while (rest.start < rest.end) {
      ASSIGN_OR_RETURN(const kv::ExportPage page, Ask(rest, manifest_.after));
      {
        absl::MutexLock lock(&mu_);
        RETURN_IF_ERROR(failure_);
        manifest_.exact_from = std::max(manifest_.exact_from, page.cleared);
        events_.on_bytes(static_cast<int64_t>(page.versions.size()));
      }
      versions += page.versions;
      rest.start = page.resume.value_or(rest.end);
      if (rest.start < rest.end && versions.size() < options_.file_bytes) continue;
      RETURN_IF_ERROR(WriteData(std::exchange(versions, std::string()), rest.start, segment));
    }
    return absl::OkStatus();
  }

  absl::Status WriteData(const std::string& versions, const kv::Key& next, Segment* segment) {
    DataFile file;
    bool has_tablespaces = false;
    if (!versions.empty()) {
      file.name = fmt::format("data-{:06}-{:012x}", ++files_written_, run_);
      kv::VersionReader reader(versions);
      const kv::Span tablespaces = sql::TablespaceKeys();
      for (kv::KeyVersion version; reader.Next(&version); ++file.versions) {
        has_tablespaces = has_tablespaces || tablespaces.Contains(version.key);
      }
      if (reader.damaged()) return absl::InternalError("the node has sent damaged versions");
      const std::string bytes = EncodeDataFile(versions);
      file.bytes = bytes.size();
      file.checksum = Checksum(bytes);
      RETURN_IF_ERROR(place_->Write(manifest_.Name() + "/" + file.name, bytes));
    }
    absl::MutexLock lock(&mu_);
    if (!versions.empty()) segment->files.push_back(std::move(file));
    if (has_tablespaces) manifest_.has_tablespaces = true;
    segment->rest.start = next;
    manifest_.files = earlier_files_;
    for (const Segment& one : segments_) {
      manifest_.files.insert(manifest_.files.end(), one.files.begin(), one.files.end());
      manifest_.resume = one.rest.start;
      if (one.rest.start < one.rest.end) break;
    }
    // The manifest names all files, so writing it after each would cost quadratic time.
    if (manifest_.files.size() < next_manifest_) return absl::OkStatus();
    constexpr size_t kParts = 16;
    next_manifest_ = manifest_.files.size() + manifest_.files.size() / kParts + 1;
    return place_->Write(manifest_.Name() + "/" + kUnfinishedManifest, manifest_.Encode());
  }

  // Nodes of release 0.5 remember for only a day that they have cleared rows.
  bool OutlastsClearings() const {
    constexpr int64_t kDayUs = int64_t{24} * 3600 * 1'000'000;
    return !manifest_.full() && manifest_.upto.wall_us() - manifest_.after.wall_us() > kDayUs;
  }

  // Rows were cleared since the previous backup. That loses restore points only if their DROP also
  // happened since then, and only those before the DROP.
  absl::Status FindLostTimes() {
    const kv::Span records = kv::keys::DroppedSpans();
    ASSIGN_OR_RETURN(const auto drops, Writes(records, manifest_.after));
    kv::Timestamp exact_from;
    for (const auto& [record, dropped] : drops) {
      const kv::Key start = record.substr(records.start.size());
      // A restore can do without statistics. Every move of a table to a tablespace uses the same
      // keys for them, so a move that was rolled back has cleared these too.
      if (start == sql::TableStatsKey(kv::keys::TableKeyIdOf(start))) continue;
      if (OutlastsClearings()) {
        // A record is deleted when its rows have been cleared.
        ASSIGN_OR_RETURN(const auto left, Writes({record, record + '\0'}, kv::Timestamp()));
        if (left.empty()) exact_from = std::max(exact_from, dropped);
      }
      // A record stands for one index or sequence value. Others of the same table may have been
      // cleared without loss: those of a rollback, or of a drop that an earlier backup holds.
      const kv::Key end = PrefixEnd(start);
      for (std::optional<kv::Key> next = start; next.has_value() && exact_from < dropped;) {
        ASSIGN_OR_RETURN(kv::ExportPage page, Ask({*next, end}, manifest_.after));
        if (!page.cleared.empty()) exact_from = dropped;
        next = std::move(page.resume);
      }
    }
    manifest_.exact_from = exact_from;
    return absl::OkStatus();
  }

  Place* const place_;
  const Source& source_;
  const TakeOptions& options_;
  const TakeEvents& events_;
  const uint64_t run_ = Rng::FromEntropy().Next() >> 16;
  // While there are several threads, `mu_` guards what changes below.
  absl::Mutex mu_;
  Manifest& manifest_;
  const std::vector<DataFile> earlier_files_;
  std::atomic<size_t> files_written_;
  std::vector<Segment> segments_;
  size_t next_segment_ = 0;
  size_t next_manifest_ = 0;  // the number of files at which it is written next
  std::string waited_for_;    // the last error that was reported
  absl::Status failure_;
  bool cut_off_ = false;
};

}  // namespace

absl::Status ExportAll(Place* place, const Source& source, const TakeOptions& options,
                       const TakeEvents& events, const Base& base, Manifest* manifest,
                       bool* cut_off) {
  Exporter exporter(place, source, options, events, manifest);
  absl::Status status = exporter.Run(base);
  *cut_off = exporter.cut_off();
  return status;
}

}  // namespace steno::backup
